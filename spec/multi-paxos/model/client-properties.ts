/** The properties and coverage goals that concern what clients see, above all linearizability. */
import type { Observer } from '../../../model-check/index.ts';
import { clause, notApplicableUnless, predicate } from '../../shared/clause.ts';
import type { LogMessage } from '../message.ts';
import type { ClientScript, LogTopology } from './configuration.ts';
import {
  HISTORY_OBSERVER_NAME,
  type LogCoverageGoal,
  type LogEvent,
  type LogFacts,
  type LogProperty,
  type LogRoleState,
  type LogStep,
} from './facts.ts';
import { journal, READ } from './journal.ts';
import { type Asked, emptyHistory, type History, invoked, returned } from './linearizability.ts';

/** One event of the clients' history: a client invokes a request, or receives a reply. */
type HistoryEvent = { readonly client: string } & ({ readonly asked: Asked } | { readonly reply: string });

/** Returns the invocation or reply that a step adds to the history, or undefined if it adds none. */
function historyEventOf({ actor, rule, event, after }: LogStep): HistoryEvent | undefined {
  if (rule === 'invoke' && 'pending' in after.state && after.state.pending)
    return { client: actor, asked: after.state.pending };
  if (rule === 'return' && event.type === 'receive' && event.message.type === 'reply')
    return { client: actor, reply: event.message.reply };
  return undefined;
}

/**
 * Records the invocations and replies of all clients. It takes an observer to do so, because no actor's state
 * holds their global order.
 */
export const historyObserver: Observer<LogRoleState, LogMessage, LogEvent> = {
  name: HISTORY_OBSERVER_NAME,
  initial: emptyHistory(journal),
  label: historyEventOf,
  observe(record, label) {
    const history = record as History;
    const historyEvent = label as HistoryEvent;
    return 'asked' in historyEvent
      ? invoked(journal, history, historyEvent.client, historyEvent.asked)
      : returned(history, historyEvent.client, historyEvent.reply);
  },
};

/** Returns the properties of the replies to clients. */
export function clientProperties({ clients }: LogTopology, { history, replies }: LogFacts): LogProperty[] {
  const notApplicable = clients.length === 0 ? 'needs clients that wait for replies' : undefined;
  const checkOneReply = (client: string, number: number) => (distinctReplies: string[]) =>
    distinctReplies.length > 1
      ? `${client} is sent different replies to its command #${number}: ${distinctReplies.map((reply) => `"${reply}"`).join(' and ')}`
      : undefined;
  const commands = clients.flatMap(({ id, asks }: ClientScript) =>
    asks.flatMap(({ kind }, index) => (kind === 'command' ? [{ id, number: index + 1 }] : [])),
  );
  return [
    {
      name: 'one-reply',
      kind: 'requirement',
      notApplicable: notApplicable ?? (commands.length === 0 ? 'needs a client with a command' : undefined),
      statement: "All replies to a client's command are the same, even if the command is retried.",
      clauses: commands.map(({ id, number }) => clause([replies(id, number)], checkOneReply(id, number))),
    },
    {
      name: 'linearizable',
      kind: 'requirement',
      notApplicable,
      statement:
        'Every command and every read takes effect at one instant between its invocation and its reply, and the replies are those that the state machine gives in that order.',
      clauses: [clause([history], (violation) => violation ?? undefined)],
    },
  ];
}

/** Returns the coverage goals for clients and reads. */
export function clientGoals(topology: LogTopology, { waiting }: LogFacts): LogCoverageGoal[] {
  const { clients, leaders, reads } = topology;
  const scripts = clients.map((client) => client.asks);
  const hasWrites = scripts.flat().some(({ operation, kind }) => kind === 'command' && operation !== READ);
  const hasReads = scripts.flat().some(({ operation }) => operation === READ);
  const usesReadIndex = hasReads && reads === 'index';
  const readIndexNeeded = 'clients with read-index reads';
  return [
    {
      name: 'concurrent',
      statement: 'two clients wait for replies at the same time',
      notApplicable: notApplicableUnless(clients.length >= 2, 'at least 2 clients'),
      state: predicate([waiting], (isWaiting) => isWaiting.filter((waits) => waits).length >= 2),
    },
    {
      name: 'read-sees-a-write',
      statement: "a client's first request is a read, and it returns another client's write",
      notApplicable: notApplicableUnless(
        hasWrites && scripts.some(([first]) => first?.operation === READ),
        'a client with a command, and a client whose first request is a read',
      ),
      step: (step) => {
        const historyEvent = historyEventOf(step);
        return (
          historyEvent !== undefined &&
          'reply' in historyEvent &&
          historyEvent.reply !== '' &&
          clients.some(({ id, asks: [first] }) => id === historyEvent.client && first?.operation === READ) &&
          'number' in step.before.state &&
          step.before.state.number === 1
        );
      },
    },
    {
      name: 'read-refused',
      statement:
        'an acceptor refuses to confirm a leader for a read, because it has promised a higher ballot',
      notApplicable: notApplicableUnless(
        usesReadIndex && leaders.length >= 2,
        `${readIndexNeeded}, and at least 2 leaders`,
      ),
      step: ({ rule, event }) =>
        rule !== 'confirm' && event.type === 'receive' && event.message.type === 'confirm',
    },
    {
      name: 'read-too-early',
      statement: 'a replica receives a read before it has applied the log up to the read index',
      notApplicable: notApplicableUnless(usesReadIndex && hasWrites, `${readIndexNeeded} and commands`),
      step: ({ rule, event }) =>
        rule === null && event.type === 'receive' && event.message.type === 'read-index',
    },
  ];
}
