/** Finds the program that has failed to do its part in the last ballot of a run without progress. */

import { compareBallots, showBallot } from '../../../../spec/ballot.ts';
import { isDecided } from '../../../../spec/multi-paxos/state-machine.ts';
import { includesQuorum } from '../../../../spec/quorum.ts';
import { selectByType } from '../../../../spec/verification/random/run.ts';
import type { AnyMessage } from '../../programs/local-state.ts';
import { SLOTS_OF_READ_INDEX } from './advice.ts';
import { type Cluster, toClusterOptions } from './cluster.ts';
import { firstSlotOf, type Ledger, listReportedVotes } from './ledger.ts';
import type { PortRun } from './run.ts';
import {
  type Cause,
  findHighestBallot,
  listReceived,
  listSenders,
  listSent,
  listSinceRestart,
  type Step,
  selectPromises,
  showMessages,
  slotOf,
  startsBallot,
} from './step.ts';

/** The response that an acceptor owes to each request of the highest ballot. */
const RESPONSES: Readonly<Record<string, string>> = {
  prepare: 'promise',
  accept: 'accepted',
  confirm: 'confirmed',
};

/** A learner that only counts votes can look as if it had half of the feature `distinguished-learners`. */
const PLAIN_LEARNER_ADVICE =
  'If your system has no distinguished learner, ignore decisions, announce a value only once, and check without --learning distinguished';

/** @param keptBallot the steps of the last ballot, if its leader has been healthy and has got no time-out */
export function explainStall(
  { ledger, settings, recovery }: PortRun,
  steps: readonly Step[],
  keptBallot?: readonly Step[],
): Cause | undefined {
  const lastBallot = keptBallot ?? steps.slice(Math.max(0, steps.findLastIndex(startsBallot)));
  const connected = steps.filter(({ actor }) => recovery?.connected.includes(actor));
  const byActor = [...Map.groupBy(connected, ({ actor }) => actor).values()];
  const causes = [
    ...(keptBallot ? [] : blameBallot(steps, lastBallot)),
    ...blameAcceptors(lastBallot, ledger),
    ...byActor.flatMap((own) => blameLearner(own, steps, ledger)),
    ...lastBallot.flatMap(blameAnswer),
    ...byActor.flatMap((own) => blameMissingRule(own, lastBallot, ledger)),
    ...blameSilentPrefix(settings.cluster, lastBallot),
    ...blameProposer(lastBallot, steps, ledger),
  ];
  return causes.find(({ step }) => settings.programs.has(step.actor));
}

const blame = (step: Step, should: string): Cause[] => [
  { step, did: `sends ${showMessages(step.send)}`, should },
];

function blameBallot(steps: readonly Step[], lastBallot: readonly Step[]): Cause[] {
  const [prepare] = selectByType(listSent(lastBallot), 'prepare').slice(-1);
  const promised = selectByType(listSent(steps.slice(0, -lastBallot.length)), 'promise').findLast(
    ({ ballot }) => compareBallots(ballot, prepare?.ballot ?? null) >= 0,
  );
  if (prepare && !promised) return [];
  const earlierBallot = findHighestBallot(
    steps.slice(0, -lastBallot.length).filter(({ actor }) => actor === prepare?.from),
  );
  const mayBeWaiting = !prepare || compareBallots(prepare.ballot, earlierBallot) === 0;
  const should = `start a ballot${promised ? ` above ${showBallot(promised.ballot)}` : ''}`;
  return blame(lastBallot[0]!, should).map((cause) => ({ ...cause, mayBeWaiting }));
}

function blameAcceptors(lastBallot: readonly Step[], ledger: Ledger): Cause[] {
  return lastBallot.flatMap((step) => {
    const [request] = listReceived([step]);
    const response = request && RESPONSES[request.type];
    if (!response || step.send.some(({ type }) => type === response)) return [];
    // The slot may be truncated.
    if ('slot' in request && request.slot <= ledger.chosenUpTo) return [];
    return blame(step, `send ${response}, because it has promised no higher ballot`);
  });
}

const tells = (message: AnyMessage, slot: number) =>
  message.type === 'snapshot'
    ? message.last >= slot
    : message.type === 'decision' && slotOf(message) === slot;

function blameLearner(own: readonly Step[], steps: readonly Step[], ledger: Ledger): Cause[] {
  const step = own.at(-1) as Step;
  const { log } = step;
  const slot = (log?.applied ?? 0) + 1;
  const received = listReceived(listSinceRestart(own, step.actor));
  const hasQuorumIn = (voted: number) =>
    hasQuorum(
      ledger,
      'phase2',
      selectByType(received, 'accepted').filter((vote) => slotOf(vote) === voted),
    );
  if (!log) {
    // A leader of the log receives decisions too.
    if (listSent(own).length > 0 || steps.some((each) => each.log)) return [];
    if (hasQuorumIn(slot)) return blame(step, 'send a decision, because a quorum has voted for one proposal');
    const isInformed = received.some(({ type }) => type === 'decision');
    return isInformed
      ? blame(
          step,
          `learn the announced value (the rule learn-decision in spec/learner.ts), and from then on answer a vote with a decision. ${PLAIN_LEARNER_ADVICE}`,
        )
      : [];
  }
  const did = `applies ${log.applied === 0 ? 'no slot' : `only the slots up to ${log.applied}`}`;
  if (log.decided.some((decision) => decision.slot === slot))
    return [{ step, did, should: `apply slot ${slot}, which it lists as decided` }];
  if (hasQuorumIn(slot) || received.some((message) => tells(message, slot)))
    return [
      { step, slot, did, should: `learn and apply slot ${slot}, which these messages show to be decided` },
    ];

  const announced = new Set(selectByType(listSent(steps), 'decision').map(slotOf));
  return log.decided
    .filter((decision) => !announced.has(decision.slot) && hasQuorumIn(decision.slot))
    .map(({ slot: secret }) => ({
      step,
      slot: secret,
      did: `learns slot ${secret} without announcing it`,
      should: 'send a decision to the actors in announcesTo',
    }));
}

function blameAnswer(step: Step): Cause[] {
  const [request] = listReceived([step]);
  const { log, send } = step;
  if (log && request?.type === 'read-index' && request.index <= log.applied && send.length === 0)
    return blame(step, `reply, because it has applied slot ${request.index}`);
  if (!log || request?.type !== 'ask' || request.after >= log.applied) return [];
  const slot = request.after + 1;
  const answer = send.filter((sent) => tells(sent, slot));
  const recipients = answer.flatMap(({ to }) => to);
  if (recipients.includes(request.from)) return [];
  const should = `send a decision or a snapshot that has slot ${slot} to ${request.from}, which has asked`;
  if (answer.length === 0) return blame(step, should);
  return [{ step, did: `sends slot ${slot} to ${recipients.join(', ') || 'nobody'}`, should }];
}

/** Finds a learner or a replica that lacks one of the rules which make up for a lost decision. */
function blameMissingRule(own: readonly Step[], lastBallot: readonly Step[], ledger: Ledger): Cause[] {
  const recent = own.filter((step) => lastBallot.includes(step));
  const step = recent.at(-1);
  if (!step) return [];
  const { log } = step;
  const hasReachedPeer = listReceived(lastBallot.filter((each) => each.log)).some(
    ({ type, from }) => type === 'ask' && from === step.actor,
  );
  const lateAsk = recent.findLast(
    (each) => each.log && selectByType(each.send, 'ask').some(({ after }) => after > each.log!.applied),
  );
  if (log && lateAsk && log.applied < ledger.chosenUpTo && hasReachedPeer)
    return blame(
      lateAsk,
      `ask for the slots after ${log.applied}, the last one that it has applied, because it lacks slot ${log.applied + 1}`,
    );
  if (log && log.applied < ledger.chosenUpTo && !hasReachedPeer) {
    const should = `get slot ${log.applied + 1} from a peer that is up, for example by asking each peer when its timer catch-up fires (the rules ask and supply in spec/multi-paxos/plain/replica.ts)`;
    return [{ step, did: `has not applied slot ${log.applied + 1}`, should }];
  }

  const isAnnounced = (slot: number) =>
    listSent(recent).some((sent) => tells(sent, slot) || (sent.type === 'truncated' && sent.last >= slot));
  const votes = Map.groupBy(selectByType(listReceived(recent), 'accepted'), slotOf);
  const [slot] =
    [...votes].find(([each, same]) => hasQuorum(ledger, 'phase2', same) && !isAnnounced(each)) ?? [];
  if (slot === undefined) return [];
  const vote = recent.findLast((each) =>
    listReceived([each]).some((message) => votes.get(slot)?.at(-1) === message),
  );
  const should = log
    ? `announce slot ${slot} again, on its timer or when it receives a vote in that slot, because a leader that has restarted, or has missed the decision, waits for it forever (the rule remind in spec/multi-paxos/plain/replica.ts)`
    : `announce the chosen value again when it receives a vote, because the first announcement may be lost (the rule remind in spec/learner.ts). ${PLAIN_LEARNER_ADVICE}`;
  return blame(vote ?? step, should);
}

/**
 * With reconfiguration, a candidate must know the changes of the acceptors in all truncated slots, and a promise does
 * not report those changes. Returns the last such slot that the candidate has asked about, if there is one.
 */
export function findAwaitedSlot(cluster: Cluster, ballotSteps: readonly Step[]): number | undefined {
  if (!toClusterOptions(cluster).hasChangesAfter) return undefined;
  const promises = selectPromises(listReceived(ballotSteps), findHighestBallot(ballotSteps));
  const slots = promises.flatMap((promise) =>
    'truncated' in promise && promise.truncated >= promise.first ? promise.truncated : [],
  );
  return slots.length > 0 ? Math.max(...slots) : undefined;
}

/** Finds a replica that does not tell its leader about the slots that another replica has truncated. */
function blameSilentPrefix(cluster: Cluster, lastBallot: readonly Step[]): Cause[] {
  const slot = findAwaitedSlot(cluster, lastBallot);
  if (slot === undefined) return [];
  const leader = lastBallot[0]!.actor;
  if (
    selectByType(listSent(lastBallot), 'truncated').some(
      ({ last, to }) => last >= slot && to.includes(leader),
    )
  )
    return [];
  const announcer = cluster.selves.find((self) => 'announcesTo' in self && self.announcesTo.includes(leader));
  const step = lastBallot.findLast(
    ({ actor, event, log }) =>
      actor === announcer?.id && event.type === 'catch-up' && log && log.applied >= slot,
  );
  const should = `send truncated with its last applied slot and any changes to ${leader}, which must know the changes of the acceptors up to slot ${slot} (the rule ask with snapshots: true in spec/multi-paxos/full/catch-up.ts)`;
  return step ? blame(step, should) : [];
}

function blameProposer(lastBallot: readonly Step[], steps: readonly Step[], ledger: Ledger): Cause[] {
  const own = lastBallot.filter(({ actor }) => actor === lastBallot[0]?.actor);
  const step = own.at(-1) as Step;
  const [prepare] = selectByType(listSent(own), 'prepare');
  if (!prepare) return [];
  const isLog = 'first' in prepare;
  // A chosen slot must be proposed again if no replica has learned it.
  let slot = 1;
  while (isLog && steps.some(({ log }) => log && isDecided(log, slot))) slot += 1;
  if (firstSlotOf(prepare) > slot) return blame(own[0]!, `ask about slot ${slot} too, which is not decided`);
  if (listReceived(own).some(({ type }) => type === 'read'))
    return blame(
      step,
      `send a read index once a quorum has confirmed its ballot, namely the last of ${SLOTS_OF_READ_INDEX}`,
    );

  const promises = selectByType(listReceived(own), 'promise');
  const isElected = hasQuorum(ledger, 'phase1', promises);
  const request = isElected
    ? selectByType(listSent(own), 'accept').find((each) => slotOf(each) === slot)
    : prepare;
  if (!request) {
    const did = `proposes nothing${isLog ? ` in slot ${slot}` : ''}`;
    const isReported = promises.flatMap(listReportedVotes).some((vote) => slotOf(vote) === slot);
    const reason = `a quorum has promised${slot > 1 ? ', and all earlier slots are chosen' : ''}`;
    return [
      {
        step,
        did,
        should: `propose ${isReported ? 'the reported value' : isLog ? 'no-op or a command' : 'a value'}, because ${reason}`,
      },
    ];
  }
  if (ledger.quorums.phase1.flat().every((id) => request.to.includes(id))) return [];
  const did = `sends its ${request.type} request only to ${request.to.join(', ') || 'nobody'}`;
  const limit = isLog
    ? ''
    : '. If your code awaits one acceptor after another, it may be correct, but Synod can check only a proposer that calls them in parallel';
  const sendingStep = own.find((each) => listSent([each]).includes(request))!;
  return [{ step: sendingStep, did, should: `ask the other acceptors too${limit}` }];
}

/** Returns whether a quorum has sent messages of one ballot. */
function hasQuorum(
  { quorums }: Ledger,
  phase: 'phase1' | 'phase2',
  messages: readonly Extract<AnyMessage, { ballot: unknown }>[],
): boolean {
  return [...Map.groupBy(messages, ({ ballot }) => showBallot(ballot)).values()].some((group) =>
    includesQuorum(quorums[phase], listSenders(group)),
  );
}
