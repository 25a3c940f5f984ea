import { roomFor, upTo } from '../containers/int-array.ts';
import type { Envelope } from '../system/system.ts';
import type { BreadthFirstSearch } from './breadth-first-search.ts';

/** Bytes of the filter, at most. */
const MOST = 1 << 20;

/**
 * The possible predecessors of some states, as a Bloom filter. A step changes only the local states of those who take
 * it, so the hash of all the others is the same before and after.
 */
export class Neighborhood<S, M extends Envelope, E> {
  /** The sets of actors that take a step together; null with symmetry, where a step leads to a renamed state. */
  private readonly movers: readonly (readonly number[])[] | null;
  private readonly hashes: Int32Array;
  private readonly filter: Uint8Array;

  constructor({ symmetry, steps: { finder, actions }, fields, size }: BreadthFirstSearch<S, M, E>) {
    const groups = [...finder.groups.map(({ members }) => members), ...actions.actors];
    const several = groups.map((group) => [...new Set(group)]).filter(({ length }) => length > 1);
    this.movers = symmetry ? null : [...upTo(fields.actors).map((actor) => [actor]), ...several];
    this.hashes = new Int32Array(fields.actors);
    this.filter = new Uint8Array(Math.min(MOST, roomFor(size)));
  }

  add(locals: Int32Array): void {
    const hash = this.hashOf(locals);
    for (const actors of this.movers ?? []) this.filter[this.slotOf(hash, actors)] = 1;
  }

  /** False if the state has no step to one of those added. */
  mayHave(locals: Int32Array): boolean {
    const hash = this.hashOf(locals);
    return this.movers?.some((actors) => this.filter[this.slotOf(hash, actors)] === 1) ?? true;
  }

  /** The sum of the actors' hashes, which are left in `hashes`. */
  private hashOf(locals: Int32Array): number {
    const { hashes } = this;
    let sum = 0;
    for (let actor = 0; actor < hashes.length; actor++) {
      const mixed = Math.imul(1 + (locals[actor] as number) + (actor << 22), 0x9e3779b1);
      hashes[actor] = Math.imul(mixed ^ (mixed >>> 15), 0x85ebca6b) >>> 8;
      sum = (sum + (hashes[actor] as number)) | 0;
    }
    return sum;
  }

  private slotOf(hash: number, without: readonly number[]): number {
    let others = hash;
    for (const actor of without) others -= this.hashes[actor] as number;
    return others & (this.filter.length - 1);
  }
}
