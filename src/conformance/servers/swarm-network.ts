/** The network of a swarm walk: which links are paused, and which messages are on their way, held back or old. */
import type { Envelope, RandomStream, Send } from '../../../model-check/internal.ts';
import type { SwarmRates } from './swarm-rates.ts';

/** One message on its way to one server. Servers are known by their positions. */
export interface Letter<M, E> {
  readonly send: Send<M, E>;
  readonly from: number;
  readonly to: number;
  readonly kind: string;
  /** The latest kind of message that the sender had received from the recipient. */
  readonly answers: string | undefined;
}

/** A list of letters forgets a random one beyond this length. */
const MAX_LETTERS = 100;
const CHANCES = { pausesLink: 0.3, holdsSlowKind: 0.5, oldAreOfOneKind: 0.5 };

/** Only groups messages that look alike. The walk does not know what any message means. */
export function kindOf(message: Envelope): string {
  const { type, kind } = message as { readonly type?: unknown; readonly kind?: unknown };
  const name = type ?? kind;
  return typeof name === 'string' || typeof name === 'number' ? String(name) : Object.keys(message).join();
}

export class SwarmNetwork<M, E> {
  /** Whether each server is on the small side of a partition. */
  readonly isCutOff: boolean[];
  private readonly random: RandomStream;
  private readonly rates: SwarmRates;
  private readonly size: number;
  private readonly keepsOrder: boolean;
  /** Indexed by `linkOf`. */
  private readonly isPaused: boolean[] = [];
  private readonly ratesByKind = new Map<string, { readonly holds: number; readonly fallsShort: number }>();
  private ready: Letter<M, E>[] = [];
  private held: Letter<M, E>[] = [];
  private readonly arrived: Letter<M, E>[] = [];

  /** @param keepsOrder whether a message that overtakes others on its link would make them lost */
  constructor(size: number, random: RandomStream, rates: SwarmRates, keepsOrder: boolean) {
    this.size = size;
    this.random = random;
    this.rates = rates;
    this.keepsOrder = keepsOrder;
    this.isCutOff = Array<boolean>(size).fill(false);
  }

  get hasReady(): boolean {
    return this.ready.length > 0;
  }

  post(letter: Letter<M, E>): void {
    const { random, rates } = this;
    if (random.nextChance(rates.loses)) return;
    const isHeld = this.isPaused[this.linkOf(letter)] || random.nextChance(this.ratesOf(letter.kind).holds);
    this.keep(isHeld ? this.held : this.ready, letter);
  }

  /** Removes the next letter to deliver. There must be one. */
  takeReady(): Letter<M, E> {
    const { ready, random } = this;
    const { order } = this.rates;
    let index = order === 'any' ? random.nextIntBelow(ready.length) : 0;
    if (order === 'newest') index = ready.length - 1;
    const link = this.linkOf(ready[index]!);
    if (this.keepsOrder) index = ready.findIndex((letter) => this.linkOf(letter) === link);
    const letter = ready.splice(index, 1)[0]!;
    this.keep(this.arrived, letter);
    return letter;
  }

  /** Returns a few old letters, whatever the state of their links. Recent letters are likelier. */
  takeOld(isWanted: (letter: Letter<M, E>) => boolean): Letter<M, E>[] {
    const { random, rates } = this;
    const isDuplicate = !this.keepsOrder && random.nextChance(rates.oldIsDuplicate);
    const pool = isDuplicate ? this.arrived : this.held;
    let candidates = pool.filter(isWanted);
    if (random.nextChance(CHANCES.oldAreOfOneKind)) {
      const kind = random.pick([...new Set(candidates.map((letter) => letter.kind))]);
      candidates = candidates.filter((letter) => letter.kind === kind);
    }
    const count = Math.min(candidates.length, 1 + random.nextIntBelow(rates.maxOldAtOnce));
    return Array.from({ length: count }, () => {
      const age = Math.floor(candidates.length * random.nextFraction() ** 2);
      const letter = candidates.splice(-1 - age, 1)[0]!;
      if (!isDuplicate) pool.splice(pool.indexOf(letter), 1);
      return letter;
    });
  }

  /** Holds all letters that are on their way. */
  freeze(): void {
    for (const letter of this.ready.splice(0)) this.keep(this.held, letter);
  }

  /** Draws the paused links anew. The sender of a broadcast is not cut off, but may be left in a minority. */
  rewire(broadcast?: Letter<M, E>): void {
    const { random, rates, size, isCutOff, isPaused } = this;
    const minority = (size - 1) >> 1;
    let count = rates.cut === 'bare-majority' ? minority : 0;
    if (rates.cut === 'any-majority') count = random.nextIntBelow(minority + 1);
    if (broadcast && random.nextChance(this.ratesOf(broadcast.kind).fallsShort)) count = minority + 1;
    isCutOff.fill(false);
    while (count > 0) {
      const server = random.nextIntBelow(size);
      if (isCutOff[server] || server === broadcast?.from) continue;
      isCutOff[server] = true;
      count -= 1;
    }
    const catchesUp: boolean[] = [];
    for (let from = 0; from < size; from++)
      for (let to = 0; to < size; to++) {
        const link = this.linkOf({ from, to });
        isPaused[link] =
          rates.cut === 'links' ? random.nextChance(CHANCES.pausesLink) : isCutOff[from] !== isCutOff[to];
        catchesUp[link] = !isPaused[link] && random.nextChance(rates.catchesUp);
      }
    const { held, ready } = this;
    this.held = [];
    this.ready = [];
    for (const letter of held) (catchesUp[this.linkOf(letter)] ? this.ready : this.held).push(letter);
    for (const letter of ready) this.keep(isPaused[this.linkOf(letter)] ? this.held : this.ready, letter);
  }

  private linkOf({ from, to }: Pick<Letter<M, E>, 'from' | 'to'>): number {
    return from * this.size + to;
  }

  private ratesOf(kind: string) {
    const { random, rates } = this;
    return this.ratesByKind.getOrInsertComputed(kind, () => ({
      holds: random.nextChance(rates.slowKinds) ? CHANCES.holdsSlowKind : rates.holds,
      fallsShort: random.nextChance(rates.shortKinds) ? rates.fallsShort : 0,
    }));
  }

  private keep(letters: Letter<M, E>[], letter: Letter<M, E>): void {
    if (letters.push(letter) > MAX_LETTERS) letters.splice(this.random.nextIntBelow(MAX_LETTERS), 1);
  }
}
