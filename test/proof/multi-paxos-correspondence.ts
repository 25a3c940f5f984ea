/**
 * Runs the proved model of the log next to the shipped roles. For each step of a role, the model takes the
 * corresponding actions, and the guards that the solver reads must allow them. The role's new state and its
 * messages must then agree with the model. After the start, only actions change the model's state.
 *
 * Nothing here calls a helper of the rules, or trusts the name of a rule.
 */
import { type Ballot, showBallot } from '../../spec/ballot.ts';
import type { SlotProposal } from '../../spec/log/entry.ts';
import type { LogMessage } from '../../spec/log/message.ts';
import type { LogEvent, LogRoleState } from '../../spec/log/model/facts.ts';
import type { Membership } from '../../spec/log/reconfiguration.ts';
import type { LeaderState, LogAcceptorState, ReplicaState } from '../../spec/log/states.ts';
import type { QuorumSystem } from '../../spec/quorum.ts';
import { multiPaxos as theory } from '../../spec/verification/proofs/multi-paxos-reads.ts';
import { isAbove } from '../../spec/verification/random/definitions.ts';
import { type Arguments, Interpreter, type Term, type Universe } from './interpreter.ts';

export interface RoleStep {
  readonly actor: string;
  readonly role: string;
  readonly event: LogEvent | { readonly type: 'crash' };
  /** The state after the step. */
  readonly state: LogRoleState;
  readonly sent: readonly LogMessage[];
}

/** The initial quorums and α, and all ballots and slots that a run uses. */
export interface Setting extends Pick<Membership, 'quorums' | 'changesAfter'> {
  readonly ballots: readonly Ballot[];
  readonly lastSlot: number;
}

/** A step of a role that the model does not allow. */
export class RejectedStep extends Error {}

function demand(isMet: boolean, subject: string): void {
  if (!isMet) throw new RejectedStep(`the model disagrees with ${subject}`);
}

const nameRead = (ballot: Ballot | null, { client, number }: { client: string; number: number }) =>
  `${showBallot(ballot)} ${client} ${number}`;

const sortAcceptors = (value: string) =>
  value.replace(/(?<=^acceptors=)[^:\s]+/, (names) => [...new Set(names.split(','))].sort().join());

function listSubsets(items: readonly string[], size: number): string[][] {
  if (size === 0) return [[]];
  return items.flatMap((item, index) =>
    listSubsets(items.slice(index + 1), size - 1).map((rest) => [item, ...rest]),
  );
}

export class LogCorrespondence {
  readonly model: Interpreter;
  readonly universe: Universe;
  readonly actionsTaken = new Set<string>();
  private readonly alpha: number;
  private readonly replicas = new Set<string>();
  /** The model's name for a ballot is the number of lower ballots. */
  private readonly ranks: ReadonlyMap<string, number>;

  constructor({ quorums, changesAfter: alpha = Number.POSITIVE_INFINITY, ballots, lastSlot }: Setting) {
    const sorted = new Set(ballots.toSorted((a, b) => (isAbove(a, b) ? 1 : -1)).map(showBallot));
    // A read refers to the slot after its index.
    const slots = Array.from({ length: lastSlot + 1 }, (_, index) => index + 1);
    this.alpha = alpha;
    this.ranks = new Map([...sorted].map((name, rank) => [name, rank]));
    const isLess = (left: number, right: number) => left < right;
    this.universe = {
      sorts: { Ballot: [...this.ranks.values()], Slot: slots },
      computed: { below: isLess, before: isLess },
    };
    this.model = new Interpreter(theory, this.universe);
    this.defineMembership('initial', quorums);
    for (const slot of slots)
      if (slot > alpha) this.model.add('follows', slot, slot - 1, slot - alpha);
      else {
        this.model.add('early', slot);
        this.model.add('members', slot, 'initial');
      }
  }

  /** @throws RejectedStep if the model does not allow the step */
  follow(step: RoleStep): void {
    const { actor, role, event, state, sent } = step;
    const input = event.type === 'receive' ? event.message : event;
    if (input.type === 'request') this.take('Submit', { V: input.value });
    if (role === 'replica') this.followReplica(actor, state as ReplicaState, input);
    for (const message of sent) this.followMessage(step, message);
    if (role === 'acceptor') this.followAcceptor(actor, state as LogAcceptorState);
  }

  private take(action: string, given: Arguments): void {
    if (!this.model.take(action, given))
      throw new RejectedStep(`the model does not allow "${action}" with ${JSON.stringify(given)}`);
    this.actionsTaken.add(action);
  }

  private rank(ballot: Ballot): number {
    const rank = this.ranks.get(showBallot(ballot));
    if (rank === undefined) throw new Error(`the setting lacks the ballot ${showBallot(ballot)}`);
    return rank;
  }

  /** The other messages, such as prepare requests, nacks, heartbeats and replies, are not in the model. */
  private followMessage({ actor, state }: RoleStep, message: LogMessage): void {
    const { model } = this;
    demand(message.from === actor, 'the sender of a message');
    switch (message.type) {
      case 'promise': {
        const N = this.rank(message.ballot);
        this.take('Phase 1b', { A: actor, N, S: message.first });
        demand(this.hasExactly(['reports', actor, N], message.accepted), 'the reports of a promise');
        demand(this.isTruncatedUpTo(actor, message.truncated), 'the truncation in a promise');
        break;
      }
      case 'accept': {
        const [S, N, V] = [message.slot, this.rank(message.ballot), message.value];
        if (!model.has('accept', S, N, V)) this.take('Phase 2a', { S, N, V });
        break;
      }
      case 'accepted':
        this.take('Phase 2b', { A: actor, S: message.slot, N: this.rank(message.ballot), V: message.value });
        break;
      case 'decision':
        demand(model.has('learned', actor, message.slot, message.value), 'a decision');
        break;
      case 'snapshot':
      case 'truncated':
        this.take('Take a snapshot', { R: actor, T: message.last });
        break;
      case 'confirm': {
        const index = (state as LeaderState).reads[message.client]?.waiting?.index ?? 0;
        this.take('Start a read', {
          X: nameRead(message.ballot, message),
          N: this.rank(message.ballot),
          S: index + 1,
        });
        break;
      }
      case 'confirmed':
        this.take('Confirm a read', { A: actor, X: nameRead(message.ballot, message) });
        break;
      case 'read-index':
        this.take('Forward a read', {
          X: nameRead((state as LeaderState).ballot, message),
          S: message.index + 1,
        });
    }
  }

  private followAcceptor(A: string, { promised, accepted, truncated }: LogAcceptorState): void {
    const { model } = this;
    if (truncated > 0 && !model.has('truncated', A, truncated)) this.take('Truncate', { A, T: truncated });
    demand(this.isTruncatedUpTo(A, truncated), "an acceptor's truncation");
    demand(model.list('refuses', A).length === (promised ? this.rank(promised) : 0), "an acceptor's promise");
    demand(this.hasExactly(['remembers', A], accepted), "an acceptor's votes");
  }

  private isTruncatedUpTo(acceptor: string, last: number): boolean {
    return (
      (last === 0 || this.model.has('truncated', acceptor, last)) &&
      !this.model.has('truncated', acceptor, last + 1)
    );
  }

  private hasExactly(prefix: readonly Term[], proposals: readonly SlotProposal[]): boolean {
    const bySlot = new Map(proposals.map((proposal) => [proposal.slot as unknown, proposal]));
    const facts = this.model.list(...prefix);
    return (
      facts.length === proposals.length &&
      facts.every(([slot, rank, value]) => {
        const proposal = bySlot.get(slot);
        return proposal && proposal.value === value && this.rank(proposal.ballot) === rank;
      })
    );
  }

  private followReplica(
    R: string,
    { decided, applied, truncated }: ReplicaState,
    input: RoleStep['event'] | LogMessage,
  ): void {
    const { model } = this;
    this.replicas.add(R);
    if (input.type === 'snapshot' && applied >= input.last)
      this.take('Install a snapshot', { R, P: input.from, T: input.last });
    for (const { slot: S, value: V } of decided) {
      if (model.has('learned', R, S, V)) continue;
      // A snapshot has the meaning of a change, and the replica spells the change anew.
      const isRespelled = ([learned]: readonly Term[]) => sortAcceptors(`${learned}`) === V;
      if (S <= truncated && model.list('learned', R, S).some(isRespelled)) continue;
      if (input.type === 'decision' && input.slot === S)
        this.take('Learn from a decision', { R, P: input.from, S, V });
      else this.take('Learn from votes', { R, S, V });
      this.deriveMemberships(S);
    }
    for (let slot = Math.max(applied, truncated); slot > 0; slot--)
      demand(model.has('learned', R, slot), 'the slots that a replica has applied or truncated');
  }

  /** Derives each membership that the value learned in slot T reveals. The roles do this only when they need it. */
  private deriveMemberships(T: number): void {
    const { model } = this;
    const S = T + this.alpha;
    if (!model.has('follows', S) || model.has('members', S)) return;
    const [C] = model.list('members', S - 1).flat();
    const [V] = [...this.replicas].flatMap((replica) => model.list('learned', replica, T).flat());
    if (C === undefined || V === undefined) return;
    model.add('yields', C, T, V, this.applyValue(`${C}`, T, `${V}`));
    this.take('Derive a membership', { S });
    this.deriveMemberships(T + 1);
  }

  /** Defines `yields`: a change counts if it names the slot of the change before it. */
  private applyValue(membership: string, slot: number, value: string): string {
    const [, list, after] = /^acceptors=([^:\s]+)(?: after (\d+))?/.exec(value) ?? [];
    if (list === undefined || !membership.startsWith(after ? `${after}:` : 'initial')) return membership;
    const acceptors = list.split(',');
    const majorities = listSubsets(acceptors, Math.floor(acceptors.length / 2) + 1);
    const name = `${slot}:${acceptors.join('+')}`;
    this.defineMembership(name, { phase1: majorities, phase2: majorities });
    return name;
  }

  private defineMembership(name: string, quorums: QuorumSystem): void {
    for (const phase of [1, 2] as const)
      for (const quorum of quorums[`phase${phase}`]) {
        this.model.add(`of${phase}`, quorum.join('+'), name);
        for (const acceptor of quorum) this.model.add(`in${phase}`, acceptor, quorum.join('+'));
      }
  }
}
