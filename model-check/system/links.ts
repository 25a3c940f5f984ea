import type { Envelope, Link, System } from './system.ts';

/** Returns the ordered links of a system, with the shorthand `ordered` expanded to a list. */
export function linksOf<S, M extends Envelope, E>({
  actors,
  links = [],
}: Pick<System<S, M, E>, 'actors' | 'links'>): readonly Link[] {
  if (links !== 'ordered') return links;
  return actors.flatMap(({ name: from }) => actors.map(({ name: to }) => ({ from, to })));
}
