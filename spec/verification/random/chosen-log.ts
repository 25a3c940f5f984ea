/**
 * What a chosen log means, according to section 3 of the paper: the acceptors of each slot, and the state
 * after each slot. An entry carries its meaning next to its value, so the lemmas need not decode values.
 */
import type { ActorId } from '../../ballot.ts';
import type { Slot } from '../../multi-paxos/entry.ts';
import type { Change } from '../../multi-paxos/reconfiguration.ts';
import type { Command, Replicated } from '../../multi-paxos/state-machine.ts';
import type { Value } from '../../proposal.ts';
import { Choices, CLIENT_NAMES, type Scenario } from './choices.ts';
import { chooseAcceptors, createMajorityElectorate, type Electorate } from './definitions.ts';
import type { LogKind } from './run.ts';
import { showElectorate } from './text.ts';

export interface Entry {
  readonly value: Value;
  readonly command?: Command;
  readonly change?: Omit<Change, 'slot'>;
}

export const NO_OP_ENTRY: Entry = { value: 'no-op' };

export function createCommandEntry(command: Command): Entry {
  return { value: `${command.client}:${command.number}:${command.operation}`, command };
}

/** @param after the slot of the change that this one replaces, or 0 */
export function createChangeEntry(members: readonly ActorId[], after: number, about = ''): Entry {
  const acceptors = members.toSorted();
  return {
    value: `acceptors=${acceptors.join()}${after > 0 ? ` after ${after}` : ''}${about && `: ${about}`}`,
    change: { acceptors, ...(after > 0 && { after }), ...(about && { about }) },
  };
}

/** The result of applying the log up to some slot, with the checker's state machine, which appends. */
interface Outcome extends Pick<Replicated, 'sessions'> {
  readonly machine: string;
  /** The reply that the slot's own command gets, if any. */
  readonly reply?: { readonly client: ActorId; readonly number: number; readonly reply: string };
}

/** An electorate, with the slot of the change that created it, or 0. */
type DatedElectorate = Electorate & { readonly since: number };

export interface LogSettings {
  readonly electorate: Electorate;
  readonly window: number;
  /** The paper's α: the number of slots after which a change takes effect. Undefined without changes. */
  readonly changesAfter: number | undefined;
  /** The number of no-ops before the first entry. They let a short run reach high slots. */
  readonly skipped: number;
}

/** A log that grows at its end. Slots beyond the end count as no-ops. */
export class ChosenLog {
  readonly settings: LogSettings;
  /** All changes in the log, including those that have no effect. */
  readonly changes: Change[] = [];
  /** The initial electorate, and that of each change that has an effect. */
  readonly electorates: DatedElectorate[];
  private readonly entries: Entry[] = [];
  private readonly outcomes: Outcome[] = [{ machine: '', sessions: {} }];

  constructor(settings: LogSettings) {
    this.settings = settings;
    this.electorates = [{ ...settings.electorate, since: 0 }];
  }

  get lastSlot(): number {
    return this.settings.skipped + this.entries.length;
  }

  /** The slot of the last change that has an effect, or 0. */
  get lastChangeSlot(): number {
    return (this.electorates.at(-1) as DatedElectorate).since;
  }

  append(entry: Entry): void {
    const { command, change } = entry;
    const { machine, sessions } = this.outcomeAt(this.lastSlot);
    this.entries.push(entry);
    this.outcomes.push(command ? applyCommand({ machine, sessions }, command) : { machine, sessions });
    if (!change) return;
    this.changes.push({ slot: this.lastSlot, ...change });
    if ((change.after ?? 0) === this.lastChangeSlot)
      this.electorates.push({ ...createMajorityElectorate(change.acceptors), since: this.lastSlot });
  }

  valueAt(slot: Slot): Value {
    return (this.entries[slot - this.settings.skipped - 1] ?? NO_OP_ENTRY).value;
  }

  outcomeAt(slot: number): Outcome {
    const { reply, ...outcome } = this.outcomes[
      Math.max(0, Math.min(slot, this.lastSlot) - this.settings.skipped)
    ] as Outcome;
    return reply && slot <= this.lastSlot ? { ...outcome, reply } : outcome;
  }

  /** The acceptors of slot i + α are "specified by the state after execution of the ith" command. */
  electorateOf(slot: Slot): DatedElectorate {
    const { changesAfter = Number.POSITIVE_INFINITY } = this.settings;
    return this.electorates.findLast(
      ({ since }) => since === 0 || since + changesAfter <= slot,
    ) as DatedElectorate;
  }

  /** Returns the electorates of the slots from `first` to `last`. */
  electoratesOf(first: Slot, last: Slot): DatedElectorate[] {
    const [earliest, latest] = [this.electorateOf(first).since, this.electorateOf(last).since];
    return this.electorates.filter(({ since }) => since >= earliest && since <= latest);
  }

  /** Returns the fields by which a truncation or a snapshot says which slots and changes it covers. */
  summarizeUpTo(last: Slot): { last: Slot; changes?: Change[] } {
    const changes = this.changes.filter(({ slot }) => slot <= last);
    return { last, ...(changes.length > 0 && { changes }) };
  }

  describe(): string[] {
    const { electorate, window, changesAfter } = this.settings;
    const delay = changesAfter === undefined ? '' : `; a change takes effect ${changesAfter} slots later`;
    return [showElectorate(electorate), `window ${window}${delay}`];
  }
}

/** A command takes effect unless the client has used its number or a higher one. A retry gets the same reply. */
function applyCommand(before: Outcome, { client, number, operation }: Command): Outcome {
  const session = Object.hasOwn(before.sessions, client) ? before.sessions[client] : undefined;
  if (session && number <= session.number)
    return number === session.number ? { ...before, reply: { client, ...session } } : before;
  const machine = operation === '?' ? before.machine : before.machine + operation;
  const sessions = { ...before.sessions, [client]: { number, reply: machine } };
  return { machine, sessions, reply: { client, number, reply: machine } };
}

/** The machine appends every operation to its state. state-machine.ts has the large commands. */
const MAX_OPERATION_CHARACTERS = 1100;

/** Returns the log that a scenario selects: commands, retries, other values, and changes of the acceptors. */
export function chooseLog(setup: Choices, scenario: Scenario, logKind: LogKind): ChosenLog {
  const { names, electorate } = chooseAcceptors(setup, scenario);
  const window = setup.oneIn(4) ? 1 + setup.below(400) : setup.count(20);
  const changesAfter = logKind === 'full' && setup.oneIn(2) ? window + setup.count(4) - 1 : undefined;
  const skipped = logKind === 'full' && setup.oneIn(3) ? setup.above(setup.above(0)) : 0;
  const log = new ChosenLog({ electorate, window, changesAfter, skipped });
  // The roles list the majorities of every change in many steps, which takes long for large sets.
  const maxMembers = setup.oneIn(6) ? names.length : 5;
  const { values } = scenario;
  const commands: Entry[] = [];

  const appendCommand = (choose: Choices, clientCount: number) => {
    const client = choose.pick(CLIENT_NAMES.slice(0, clientCount));
    const previous = commands.findLast(({ command }) => command?.client === client)?.command?.number ?? 0;
    const operation = choose
      .pick([...values, '?', 'c2:1:x', 'acceptors=a1'])
      .slice(-MAX_OPERATION_CHARACTERS);
    const retry = choose.oneIn(6) ? choose.pickRecent(commands) : undefined;
    if (!retry) commands.push(createCommandEntry({ client, number: choose.above(previous), operation }));
    log.append(retry ?? (commands.at(-1) as Entry));
  };
  const appendChange = (choose: Choices) => {
    const after = choose.oneIn(5) ? choose.pick(log.electorates).since : log.lastChangeSlot;
    const members = choose.shuffle(names).slice(0, 1 + choose.below(maxMembers));
    log.append(createChangeEntry(members, after, choose.oneIn(3) ? choose.pick(values) : ''));
  };

  for (const move of scenario.log) {
    const choose = new Choices(move);
    const kind = choose.below(changesAfter === undefined ? 3 : 5);
    const length = choose.count(kind < 2 ? 300 : 6);
    const clientCount = choose.oneIn(3) ? CLIENT_NAMES.length : choose.count(9);
    for (let index = 0; index < length; index++)
      if (kind < 2) appendCommand(choose, clientCount);
      else if (kind === 2) log.append({ value: choose.pick(values) });
      else appendChange(choose);
  }
  return log;
}

/** The slots that an actor has been told are decided. */
export class KnownSlots {
  /** The last slot before the first gap. */
  prefix = 0;
  readonly beyondPrefix = new Set<Slot>();

  has(slot: Slot): boolean {
    return slot <= this.prefix || this.beyondPrefix.has(slot);
  }

  add(slot: Slot): void {
    if (slot > this.prefix) this.beyondPrefix.add(slot);
    while (this.beyondPrefix.delete(this.prefix + 1)) this.prefix += 1;
  }

  addUpTo(last: number): void {
    if (last <= this.prefix) return;
    for (const slot of this.beyondPrefix) if (slot <= last) this.beyondPrefix.delete(slot);
    this.prefix = last - 1;
    this.add(last);
  }
}
