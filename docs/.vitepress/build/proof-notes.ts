/** What each annotated file says about its proof. docs/theorem.md has the claims and the assumptions in full. */
import type { ProofNote } from '../site/source.ts';

const PAXOS = '<code>npm run prove</code>';
const LOG = '<code>npm run prove -- multi-paxos</code>';
const inSpec = (...names: string[]) => names.map((name) => `spec/${name}.ts`);
const inLog = (...names: string[]) => inSpec(...names.map((name) => `multi-paxos/${name}`));

const NOTES: readonly (ProofNote & { readonly files: readonly string[] })[] = [
  {
    files: inSpec('acceptor', 'proposer', 'learner'),
    status: 'Proved safe',
    detailHtml: `${PAXOS} shows that the acceptor, the proposer and the learner never choose or learn two values, with any number of servers.`,
  },
  {
    files: inLog('plain/acceptor', 'plain/leader', 'plain/replica'),
    status: 'Proved safe',
    detailHtml: `${LOG} shows that all replicas of the plain log apply the same commands in the same order, with any number of servers.`,
  },
  {
    files: ['acceptor', 'leader', 'replica', 'election', 'catch-up', 'reads', 'snapshots'].flatMap((name) =>
      inLog(`full/${name}`),
    ),
    status: 'Proved safe',
    detailHtml: `${LOG} covers these rules for any number of servers, if changes of the acceptors are turned on with the setting <code>changesAfter</code>, as in Synod's own servers. Progress is not proved.`,
  },
  {
    files: [...inSpec('ballot', 'proposal', 'message'), ...inLog('full/states')],
    status: 'Part of the proved code',
    detailHtml: 'The proof of safety reads these definitions where the rules use them.',
  },
  {
    files: inSpec('quorum'),
    status: 'Partly proved',
    detailHtml:
      'The proof of safety reads <code>includesQuorum</code>, and assumes that quorums intersect. The functions that build quorums are tested.',
  },
  {
    files: inLog('state-machine'),
    status: 'Partly proved',
    detailHtml: `${LOG} shows that commands are applied in order, each at most once. It trusts <code>decodeCommand</code> and <code>applyInTurn</code>, which are tested.`,
  },
  {
    files: inLog('reconfiguration'),
    status: 'Trusted by the proof',
    detailHtml:
      'The roles are proved safe while the acceptors change, but the functions that parse a change and find the acceptors of a slot are only tested.',
  },
  {
    files: inLog('full/client'),
    status: 'Not proved',
    detailHtml:
      'The client is checked within bounds, and tested. The proof assumes that a client numbers its requests in ascending order.',
  },
  {
    files: inSpec('model/invariants', 'model/properties'),
    status: 'Checked within bounds',
    detailHtml: `The model checker evaluates these properties. ${PAXOS} states the three invariants as formulas, and proves them for any number of servers.`,
  },
];

export function findProofNote(file: string): ProofNote {
  const note = NOTES.find(({ files }) => files.includes(file));
  if (!note)
    throw new Error(`${file}: expected an entry in proof-notes.ts, which says whether the file is proved`);
  return { status: note.status, detailHtml: note.detailHtml };
}
