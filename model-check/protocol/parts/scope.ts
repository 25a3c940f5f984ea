/**
 * Says in words what the verdict on a protocol covers. Each phrase is derived from the links, the budgets and the
 * fairness that the search itself reads, and test/model-check/protocol/witnesses.slow.test.ts has a witness for each.
 */
import { getOwn } from '../../json/get-own.ts';
import { resolveDelivery } from '../../system/links.ts';
import type { Explored, Link } from '../../system/system.ts';
import type { ProtocolProperty } from './claims.ts';
import type { Restarts } from './crashes.ts';
import { MAX_PERMUTED_MESSAGES } from './gather.ts';
import type { ProtocolParts } from './parts.ts';
import type { Any, AnyMessage } from './types.ts';

/** One message on its way to one recipient. `link` is undefined on the default network. */
interface Route {
  readonly message: AnyMessage;
  readonly to: string;
  readonly link: Link | undefined;
  readonly isGathered: boolean;
}

const RESTART_PHRASES: Readonly<Record<Restarts, string>> = {
  always: 'every crashed actor restarts',
  sometimes: 'a crashed actor restarts or stays down',
  never: 'every crashed actor stays down',
};

const CRASH_RESETS_LINKS =
  'on ordered links, a crash loses all messages in transit to the actor, may lose the last messages from it, and lets each link to it break once more';

/** Describes what the declaration allows. Random walks report these lines. */
export function describeDeclaration(parts: ProtocolParts): string[] {
  const { actors, links } = parts;
  const networks =
    links.length === actors.length ** 2
      ? [...new Set(links.map((link) => describeNetwork(link)))]
      : [`${describeNetwork(undefined)}${links.length > 0 ? ', except over ordered links' : ''}`];
  return describeScope(parts, networks);
}

/** Describes what a search has explored, and what the verdicts on the checked properties assume beyond fairness. */
export function describeExploration(
  parts: ProtocolParts,
  explored: Explored<Any, AnyMessage, Any>,
): string[] {
  const { actors, links, crashes } = parts;
  // A scripted run claims nothing about other runs.
  const properties = parts.properties.filter(
    ({ name, possibleRun }) => explored.properties.includes(name) && !possibleRun,
  );
  const routesByNetwork = new Map<string, Route[]>();
  for (const message of explored.messages)
    for (const to of message.to) {
      const link = links.find((candidate) => candidate.from === message.from && candidate.to === to);
      const { gather } = actors.find(({ name }) => name === to)?.behaviour ?? {};
      const routes = routesByNetwork.getOrInsert(describeNetwork(link), []);
      routes.push({ message, to, link, isGathered: getOwn(gather, message.type) !== undefined });
    }
  const networks = [...routesByNetwork.values()]
    .map((routes) => {
      const pairs = listDistinct(routes.map(({ message, to }) => `${message.from}->${to}`));
      return describeRoutes(routes, properties).map((line) =>
        routesByNetwork.size > 1 ? `${pairs}: ${line}` : line,
      );
    })
    .sort();

  // Whether an external program can crash is known only to the program.
  const durable = actors.filter(({ restart, behaviour }) => behaviour && !restart).map(({ name }) => name);
  const canCrash = (name: string) => !durable.includes(name);
  const isReset = ({ link, message, to }: Route) =>
    link && link.ordered !== false && [message.from, to].some(canCrash);
  const crashLines = [
    ...([...routesByNetwork.values()].flat().some(isReset) ? [CRASH_RESETS_LINKS] : []),
    ...(durable.length > 0 ? [`never crashing, for lack of a crash handler: ${durable.join(', ')}`] : []),
  ];
  const networkLines = [...networks.flat(), ...describeGatherOrders(actors, explored.messages)];
  return describeScope(parts, networkLines, crashes ? crashLines : []);
}

function describeScope(
  { actors, initialCount, crashes, restarts, constraints }: ProtocolParts,
  networkLines: readonly string[],
  crashLines: readonly string[] = [],
): string[] {
  const mayCrash = actors.some(({ restart }) => restart);
  return [
    `actors: ${actors.map(({ name }) => name).join(', ')}`,
    ...(initialCount > 1 ? [`${initialCount} initial states`] : []),
    ...networkLines,
    crashes
      ? `crashes in one run: at most ${crashes}`
      : `no crashes${mayCrash ? ' (set `crashes` to allow them)' : ''}`,
    ...(crashes ? [RESTART_PHRASES[restarts]] : []),
    ...crashLines,
    ...constraints.map(({ name }) => `only runs within the constraint: ${name}`),
    'states and messages as values, whose objects have no identity',
  ];
}

/** Describes the routes of one network. The first line claims only what is true of all properties and messages. */
function describeRoutes(routes: readonly Route[], properties: readonly ProtocolProperty[]): string[] {
  const { link } = routes[0]!;
  const mayLose = !link || link.lossy === true;
  const assumingDelivery = properties.filter(
    (property) => mayLose && !routes.every((route) => coversLoss(property, route)),
  );
  const gathered = routes.filter(({ isGathered }) => isGathered);
  const lines = [describeNetwork(link, assumingDelivery.length === 0, gathered.length === 0)];
  if (gathered.length > 0) {
    const types = listDistinct(gathered.map(({ message }) => message.type));
    const others = gathered.length < routes.length ? '; other messages may be duplicated' : '';
    lines.push(`gather gets no message of type ${types} twice in one call${others}`);
  }
  if (assumingDelivery.length > 0 && assumingDelivery.length < properties.length)
    lines.push(`lost messages too, but not for ${listNames(assumingDelivery)}`);
  // Liveness properties list their own assumptions.
  const others = assumingDelivery.filter(({ eventually }) => !eventually);
  if (others.length > 0)
    lines.push(
      `for ${listNames(others)}, no message is lost: each can always be delivered, even a second time`,
    );
  return lines;
}

/** Returns whether the verdict on a property covers the runs in which a message never arrives. */
function coversLoss(
  { eventually, finalStates, alwaysReachable }: ProtocolProperty,
  { link, message }: Route,
): boolean {
  if (eventually) return resolveDelivery(link, eventually.delivery?.(message)) === 'lossy';
  // The default network has no step that loses a message, so a delivery always remains as a way out of a state.
  return link !== undefined || !(finalStates || alwaysReachable);
}

/** Describes what may happen to the messages on a link or, without one, on the default network. */
function describeNetwork(link: Link | undefined, claimsLoss = true, claimsDuplication = true): string {
  const { ordered = link !== undefined, lossy = !link, capacity, breaks = 0 } = link ?? {};
  const faults = [
    ...(ordered ? [] : ['order']),
    'delay',
    ...(!link && claimsDuplication ? ['duplication'] : []),
    ...(lossy && claimsLoss ? ['loss'] : []),
  ];
  const limit = ordered ? ', which stay in order' : ', but no duplicates';
  return [
    `every ${faults.join(', ').replace(/, (\w+)$/, ' and $1')} of messages${link ? limit : ''}`,
    ...(capacity === undefined
      ? []
      : [`a sender waits while a link holds ${capacity} ${capacity === 1 ? 'message' : 'messages'}`]),
    ...(breaks > 0 ? [`breaks of each link: at most ${breaks}`] : []),
  ].join('; ');
}

/** Says so if a gather handler may have got more messages at once than the checker tries in every order. */
function describeGatherOrders(actors: ProtocolParts['actors'], messages: readonly AnyMessage[]): string[] {
  const names = actors.flatMap(({ name, behaviour }) => {
    const countFrom = (group: readonly string[], type: string) =>
      messages.filter(
        (message) => message.type === type && message.to.includes(name) && group.includes(message.from),
      ).length;
    const hasMany = Object.entries(behaviour?.gather ?? {}).some(([type, gatherer]) =>
      gatherer?.from.some((group) => countFrom(group, type) > MAX_PERMUTED_MESSAGES),
    );
    return hasMany ? [name] : [];
  });
  if (names.length === 0) return [];
  return [
    `gather in ${names.join(', ')}: sets of more than ${MAX_PERMUTED_MESSAGES} messages in only some orders, with each message first once`,
  ];
}

const listDistinct = (texts: readonly string[]) => [...new Set(texts)].sort().join(', ');
const listNames = (properties: readonly ProtocolProperty[]) =>
  properties.map(({ name }) => `"${name}"`).join(', ');
