/**
 * The sizes and thresholds of a search. They affect its speed and memory use, but never its verdict. Tests lower
 * them, so that small systems take the code paths of large ones.
 */
export interface Tuning {
  /** The maximum number of messages in one bit set of a channel, which must fit into a non-negative 32-bit integer. */
  readonly maxBitSetMessages: number;
  /** The maximum number of bit sets in a channel. Each costs one lookup in every state. */
  readonly maxChannelBitSets: number;
  /** Whether a design without messages is explored by `SlotSearch`. */
  readonly usesSlotSearch: boolean;
  /** `SlotSearch` considers handing over to the kernel when it has expanded this many states. */
  readonly handOverStates: number;
  /** Whether `SlotSearch` compares some states with the general search. Tests of planted faults switch that off. */
  readonly auditsSlots: boolean;
  /** In the general search, a handler gets a trie only after this many runs, because a small trie saves nothing. */
  readonly runsBeforeReuse: number;
  /** The number of states in a full chunk of the queue. */
  readonly queueChunkStates: number;
  /** The search uses the kernel from this many states on, where the kernel pays for its setup. */
  readonly minKernelStates: number;
  /** The size of the memory that the kernel tries to reserve. */
  readonly maxKernelBytes: number;
  /** The smallest memory that the kernel accepts. */
  readonly minKernelBytes: number;
  /** Whether the start of the kernel makes V8 collect garbage, which takes time but lowers the peak memory. */
  readonly collectsBeforeKernel: boolean;
  /** A WebAssembly module in base 64 that replaces the kernel's own. Tests plant faults in this way. */
  readonly kernelCode?: string;
  /** Up to this many candidates for a representative are tried one by one, which is faster than `CandidateSets`. */
  readonly maxScannedCandidates: number;
  /** Whether a `KernelPairTable` may be a grid. Otherwise it is always a hash table. */
  readonly allowsGrids: boolean;
  /** The number of entries in each thread's cache of property checks, a power of two. */
  readonly checkCacheEntries: number;
  readonly maxBlockStates: number;
  readonly maxBlockSuccessors: number;
  /** A round ends with the block in which it exceeds this many deferred states. */
  readonly maxDeferredStates: number;
  /** The worker threads start once a level has at least this many states left to expand. */
  readonly minStatesToStartWorkers: number;
  /** The worker threads take part in a round only if at least this many states are waiting. */
  readonly minParallelStates: number;
  /** `reduce` considers the covering search from this many states on. */
  readonly minCoveringStates: number;
  /** `reduce` switches to the covering search once a level has this many states for each core. */
  readonly minStatesPerCore: number;
  /** A search whose next level has less than this share of its states is close to its end, and is not replaced. */
  readonly minFrontierShare: number;
  /** The states that the breadth-first search may take when the covering search first turns out to be slow. */
  readonly firstTurnStates: number;
  /** After the covering search has found a violation, the search for a shortest run may take this many states. */
  readonly maxShortestRunStates: number;
}

export const DEFAULT_TUNING: Tuning = {
  maxBitSetMessages: 30,
  maxChannelBitSets: 4,
  usesSlotSearch: true,
  handOverStates: 1 << 17,
  auditsSlots: true,
  runsBeforeReuse: 1 << 12,
  queueChunkStates: 1 << 16,
  minKernelStates: 1 << 12,
  // This is 4 GiB less one WebAssembly page.
  maxKernelBytes: 2 ** 32 - 2 ** 16,
  minKernelBytes: 2 ** 28,
  collectsBeforeKernel: false,
  maxScannedCandidates: 24,
  allowsGrids: true,
  checkCacheEntries: 1 << 16,
  maxBlockStates: 1024,
  maxBlockSuccessors: 16384,
  maxDeferredStates: 256,
  minStatesToStartWorkers: 1 << 16,
  minParallelStates: 16384,
  minCoveringStates: 1 << 14,
  minStatesPerCore: 4,
  minFrontierShare: 1 / 8,
  firstTurnStates: 1 << 20,
  maxShortestRunStates: 1 << 20,
};
