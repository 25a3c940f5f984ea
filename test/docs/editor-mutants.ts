/** The mutants of the acceptor, as a reader would type them into the editor of the front page. */
import { rules } from '../../docs/.vitepress/site/rules.ts';

const STATE_AFTER_VOTE = '{ promised: ballot, accepted: { ballot, value } }';
const keepsHighest = rules.replace(
  STATE_AFTER_VOTE,
  'compareBallots(ballot, state.accepted?.ballot ?? null) > 0 ? { ...state, accepted: { ballot, value } } : state',
);

/** `steps` is the length of the counterexample. A mutant without `steps` is beyond the editor's bounds. */
export const editorMutants: readonly { name: string; code: string; steps?: number }[] = [
  {
    name: 'accepts-lower',
    code: rules.replace('if (compareBallots(ballot, state.promised) < 0) return;', ''),
    steps: 14,
  },
  {
    name: 'accepting-is-no-promise',
    code: rules.replace(STATE_AFTER_VOTE, '{ ...state, accepted: { ballot, value } }'),
    steps: 20,
  },
  {
    name: 'reports-first-accepted',
    code: rules.replace('accepted: { ballot', 'accepted: state.accepted ?? { ballot'),
    steps: 20,
  },
  {
    // The known counterexample has five acceptors and four ballots.
    name: 'accepting-is-no-promise-below',
    code: keepsHighest.replace(
      'accepted: state.accepted',
      'accepted: compareBallots(state.accepted?.ballot ?? null, ballot) > 0 ? null : state.accepted',
    ),
  },
];

/** The editor cannot express these unsafe mutants, because they also change the disk or the proposer. */
export const inexpressibleMutants = [
  'promise-not-durable',
  'accepted-not-durable',
  'send-before-write',
  'shared-ballots',
  'shared-ballots-promised-again',
];
