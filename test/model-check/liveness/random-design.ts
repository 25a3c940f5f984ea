/** Generates small random designs as plain data, and builds them with `protocol()`. */
import * as fc from 'fast-check';
import { protocol, type Send } from '../../../model-check/index.ts';
import {
  type ActionData,
  type ActorData,
  type Delivery,
  type DesignData,
  type FairnessData,
  type FairnessEntry,
  itemAt,
  type MessageData,
  type Outcome,
  type Predicate,
  type Table,
} from './design-data.ts';

const ACTOR_NAMES = ['alice', 'bob', 'carol'];
const STEP_NAMES = ['work', 'tick', 'retry'];
const MESSAGE_TYPES = ['ping', 'pong'];
const ROLL_COUNT = 500;

const range = (length: number) => Array.from({ length }, (_, index) => index);

/** Makes decisions from a list of random numbers. */
class Dice {
  private readonly rolls: readonly number[];
  private used = 0;

  constructor(rolls: readonly number[]) {
    this.rolls = rolls;
  }

  below(limit: number): number {
    return itemAt(this.rolls, this.used++ % this.rolls.length) % limit;
  }

  chance(percent: number): boolean {
    return this.below(100) < percent;
  }

  pick<const T>(items: readonly T[]): T {
    return itemAt(items, this.below(items.length));
  }
}

/** Draws messages. The first one goes to the first actor, whose state the goal reads, so that delivery matters. */
function drawMessages(dice: Dice, actorCount: number): MessageData[] {
  const messages = range(dice.pick([1, 1, 2, 2, 3])).map((index) => {
    const recipient = index === 0 ? 0 : dice.below(actorCount);
    const other = (recipient + 1) % actorCount;
    return {
      type: dice.pick(MESSAGE_TYPES),
      from: dice.chance(75) ? other : dice.below(actorCount),
      to: other !== recipient && dice.chance(12) ? [recipient, other].sort() : [recipient],
    };
  });
  return [...new Map(messages.map((message) => [JSON.stringify(message), message])).values()];
}

/** Draws a handler that tends to move toward the actor's last state and to stay there. */
function drawTable(dice: Dice, size: number, outbox: readonly number[], activePercent: number): Table {
  const drawOutcome = (state: number): Outcome => {
    if (!dice.chance(state === size - 1 ? activePercent / 3 : activePercent)) return { state, sends: [] };
    const sendCount = outbox.length > 0 ? dice.pick([0, 0, 0, 1, 1, 1, 1, 2]) : 0;
    return {
      state: dice.chance(55) ? Math.min(state + 1, size - 1) : dice.below(size),
      sends: range(sendCount).map(() => dice.pick(outbox)),
    };
  };
  return range(size).map((state) => range(dice.chance(15) ? 2 : 1).map(() => drawOutcome(state)));
}

function drawStep(dice: Dice, size: number, outbox: readonly number[]): Table {
  const tabulate = (outcomeIn: (state: number) => Outcome) => range(size).map((state) => [outcomeIn(state)]);
  const shape = dice.pick(outbox.length > 0 ? ['resend', 'send once', 'any', 'any'] : ['any']);
  if (shape !== 'any') {
    const sends = [dice.pick(outbox)];
    if (shape === 'send once')
      return tabulate((state) => (state === 0 ? { state: 1, sends } : { state, sends: [] }));
    return tabulate((state) => ({ state, sends: dice.chance(85) ? sends : [] }));
  }
  // A step that switches between two states enables other steps only now and then, as strong fairness requires.
  if (dice.chance(25)) return tabulate((state) => ({ state: state < 2 ? 1 - state : state, sends: [] }));
  return drawTable(dice, size, outbox, 65);
}

function drawActor(
  dice: Dice,
  index: number,
  size: number,
  { messages, crashes, links }: Pick<DesignData, 'messages' | 'crashes' | 'links'>,
): ActorData {
  const outbox = range(messages.length).filter((message) => itemAt(messages, message).from === index);
  const types = [...new Set(messages.filter(({ to }) => to.includes(index)).map(({ type }) => type))];
  const isPassive = index === 0 && outbox.length === 0 && dice.chance(45);
  const firstStep = dice.below(STEP_NAMES.length);
  const steps = range(isPassive ? 0 : dice.pick([1, 1, 2, 2, 3])).map((step) =>
    itemAt(STEP_NAMES, (firstStep + step) % STEP_NAMES.length),
  );
  const canRefuse = links !== undefined && types.length > 0 && dice.chance(30);
  const canCrash = crashes > 0 && (index === 0 || dice.chance(50));
  return {
    name: itemAt(ACTOR_NAMES, index),
    initials: dice.chance(10) ? [0, 1] : [0],
    steps: Object.fromEntries(steps.map((step) => [step, drawStep(dice, size, outbox)])),
    receive: Object.fromEntries(types.map((type) => [type, drawTable(dice, size, outbox, 85)])),
    ...(canRefuse ? { refuses: range(size).map(() => types.filter(() => dice.chance(35))) } : {}),
    ...(canCrash ? { crash: range(size).map((state) => (dice.chance(50) ? 0 : state)) } : {}),
  };
}

function drawAction(dice: Dice, owner: number, sizes: readonly number[]): ActionData {
  const actors = [...new Set([owner, dice.below(sizes.length)])];
  const drawStates = () => actors.map((actor) => dice.below(itemAt(sizes, actor)));
  const rows = range(1 + dice.below(4)).map((): [string, number[][]] => {
    const states = drawStates();
    return [
      states.join(),
      dice.chance(25) ? [dice.pick([states, drawStates()]), drawStates()] : [drawStates()],
    ];
  });
  return { name: 'meet', actors, table: Object.fromEntries(rows) };
}

function drawFairness(
  dice: Dice,
  { actors, actions, messages, links }: Pick<DesignData, 'actors' | 'actions' | 'messages' | 'links'>,
): FairnessData {
  const owned = [
    ...actors.flatMap(({ name, steps }) => Object.keys(steps).map((step) => ({ owner: name, step }))),
    ...actions.map(({ name, actors: members }) => ({
      owner: itemAt(ACTOR_NAMES, itemAt(members, 0)),
      step: name,
    })),
  ];
  const names = [...new Set(owned.map(({ step }) => step))];
  const entries: FairnessEntry[] = names.length > 0 && dice.chance(25) ? [names.splice(0, 2)] : [];
  for (const name of names)
    if (dice.chance(70)) entries.push(name);
    else entries.push(...owned.filter(({ step }) => step === name).map(({ owner }) => `${owner}: ${name}`));
  const weak: FairnessEntry[] = [];
  const strong: FairnessEntry[] = [];
  for (const entry of entries) if (dice.chance(90)) (dice.chance(50) ? weak : strong).push(entry);

  const values: Delivery[] = ['reliable'];
  // `protocol` refuses a `delivery` that allows loss if no link is lossy.
  if (!links || links.lossy) values.push('fair-loss', 'lossy');
  if (!links) values.push('retransmitted');
  if (dice.chance(15)) return { weak, strong };
  if (dice.chance(75)) return { weak, strong, delivery: dice.pick(values) };
  const listed = messages.filter(() => dice.chance(75));
  return { weak, strong, delivery: Object.fromEntries(listed.map(({ type }) => [type, dice.pick(values)])) };
}

function drawDesign(dice: Dice): DesignData {
  const sizes = range(dice.pick([1, 2, 2, 2, 2, 3])).map((actor) =>
    dice.pick(actor === 0 ? [2, 3, 3, 4] : [2, 2, 2, 3]),
  );
  const messages = drawMessages(dice, sizes.length);
  const links = dice.chance(40)
    ? { ordered: dice.chance(50), lossy: dice.chance(50), capacity: dice.pick([1, 2]) }
    : undefined;
  // The comment on `Link` does not say whether a crash lets the link from an actor to itself break.
  const hasOrderedLoop = links?.ordered && messages.some(({ from, to }) => to.includes(from));
  const network = { messages, crashes: !hasOrderedLoop && dice.chance(20) ? 1 : 0, ...(links && { links }) };
  const actors = sizes.map((size, index) => drawActor(dice, index, size, network));
  const actions = range(sizes.length)
    .filter(() => dice.chance(15))
    .map((owner) => drawAction(dice, owner, sizes));
  const goal = sizes.map((size, actor) => {
    if (actor > 0 && dice.chance(85)) return range(size);
    return range(size).filter((state) => state === size - 1 || (state > 0 && dice.chance(25)));
  });
  const conditionActor = dice.below(sizes.length);
  const condition = sizes.map((size, actor) => (actor === conditionActor ? [dice.below(size)] : range(size)));
  return {
    ...network,
    actors,
    actions,
    kind: dice.pick(['eventually', 'leadsTo', 'alwaysEventually', 'eventuallyAlways']),
    condition,
    goal,
    fairness: drawFairness(dice, { ...network, actors, actions }),
    hasOwnFairness: dice.chance(30),
  };
}

export const randomDesign: fc.Arbitrary<DesignData> = fc
  .noBias(fc.array(fc.nat(1_199), { minLength: ROLL_COUNT, maxLength: ROLL_COUNT }))
  .map((rolls) => drawDesign(new Dice(rolls)));

interface Local {
  value: number;
}

interface Message {
  readonly type: string;
}

export function buildSystem(design: DesignData) {
  const { action, actor, choose, system, ...claims } = protocol<Message>();
  const chooseFrom = <T>(items: readonly T[]): T =>
    itemAt(items, items.length === 1 ? 0 : choose(range(items.length)));
  const run = (table: Table, self: Local, send: Send<Message>): void => {
    const { state, sends } = chooseFrom(itemAt(table, self.value));
    self.value = state;
    for (const message of sends) {
      const { type, to } = itemAt(design.messages, message);
      const names = to.map((recipient) => itemAt(ACTOR_NAMES, recipient));
      send(names.length === 1 ? itemAt(names, 0) : names, { type });
    }
  };
  const toHandlers = <H>(tables: Readonly<Record<string, Table>>, create: (table: Table) => H) =>
    Object.fromEntries(Object.entries(tables).map(([name, table]) => [name, create(table)]));

  const actors = design.actors.map(({ name, initials, steps, receive, refuses, crash }) =>
    actor<Local>(name, {
      state: { value: 0 },
      ...(initials.length > 1 ? { initials: initials.map((value) => ({ value })) } : {}),
      steps: toHandlers(steps, (table) => (self: Local, send: Send<Message>) => run(table, self, send)),
      receive: toHandlers(
        receive,
        (table) => (self: Local, _message: Message, send: Send<Message>) => run(table, self, send),
      ),
      ...(refuses
        ? { accepts: (self: Local, { type }: Message) => !itemAt(refuses, self.value).includes(type) }
        : {}),
      ...(crash
        ? {
            crash(self: Local) {
              self.value = itemAt(crash, self.value);
            },
          }
        : {}),
    }),
  );
  const actions = design.actions.map(({ name, actors: members, table }) =>
    action(
      name,
      members.map((member) => itemAt(actors, member)),
      (...states: readonly Local[]) => {
        const alternatives = table[states.map(({ value }) => value).join()];
        if (!alternatives) return;
        for (const [index, value] of chooseFrom(alternatives).entries()) itemAt(states, index).value = value;
      },
    ),
  );

  const toTest =
    (predicate: Predicate) =>
    (...states: readonly Local[]) =>
      states.every(({ value }, index) => itemAt(predicate, index).includes(value));
  const { kind, fairness, hasOwnFairness, crashes, links } = design;
  const ownFairness = hasOwnFairness ? fairness : undefined;
  const property =
    kind === 'leadsTo'
      ? claims.leadsTo('progress', actors, toTest(design.condition), toTest(design.goal), ownFairness)
      : claims[kind]('progress', actors, toTest(design.goal), ownFairness);
  return system('random design', {
    actors,
    actions,
    properties: [property],
    crashes,
    ...(links ? { links } : {}),
    ...(hasOwnFairness ? {} : { fairness }),
  });
}
