/** WebAssembly, as far as it is used: the standard library of types lacks it. */
export interface Memory {
  readonly buffer: SharedArrayBuffer;
}
/** A compiled module, whose machine code threads share. */
export type Prepared = object;
interface Platform {
  readonly Module: new (bytes: Uint8Array<ArrayBuffer>) => Prepared;
  readonly Memory: new (pages: { initial: number; maximum: number; shared: boolean }) => Memory;
  readonly Instance: new (
    module: Prepared,
    imports: { env: { memory: Memory; grow: (segment: number) => void } },
  ) => { readonly exports: object };
}
interface Global {
  value: number;
}

type Numbers<Name extends string> = Readonly<Record<Name, Global>>;

/** The exported variables that `Tables` sets, and every instance needs. */
export const SETTINGS = [
  ...(['stateSize', 'usedSize', 'localsSize', 'successorSize', 'unpacking', 'codes'] as const),
  ...(['sources', 'sourceCount', 'cells', 'quartets', 'quartetsEnd'] as const),
  ...(['batchLocals', 'batchColumns', 'selection'] as const),
  ...(['checkSets', 'checkCache', 'checkCacheMask', 'checkScratch'] as const),
  ...(['order', 'renamed', 'images', 'origins', 'orbitScratch'] as const),
  ...(['leastImages', 'leastImageCount', 'leastImageSize'] as const),
] as const;

/** The exports of `assembly/`: constants of the layout, and variables to be set. */
export interface Exports
  extends Numbers<
    (typeof SETTINGS)[number] | 'thread' | 'COUNTS' | 'SEGMENTS' | 'BATCH' | 'COLUMN' | 'ZEROS' | 'FIELDS'
  > {
  clearSegment(number: number): void;
  copySegment(
    base: number,
    slots: number,
    scale: number,
    exponent: number,
    width: number,
    to: number,
  ): number;
  expandBlock(records: number, count: number, region: number, room: number): void;
  hashBlock(region: number): void;
  addBlock(region: number, marks: number, segment: number, width: number): number;
  appendBlock(region: number, marks: number, owners: number, stride: number, found: number): void;
}

export interface Instance {
  readonly words: Int32Array<SharedArrayBuffer>;
  readonly memory: Memory;
  readonly exports: Exports;
}

const PAGE = 1 << 16;

/**
 * The largest memory between `least` and `most` bytes that the platform allows, or null. Pages never written cost
 * nothing. It is a shared one even for a single thread: V8 counts all bytes of an unshared one as used, and collects
 * garbage in haste.
 */
export function memoryOf(most: number, least: number): Memory | null {
  for (let bytes = most; bytes >= least; bytes /= 2) {
    try {
      const pages = Math.floor(bytes / PAGE);
      return new (platform().Memory)({ initial: pages, maximum: pages, shared: true });
    } catch {
      // Try half of it.
    }
  }
  return null;
}

/** The module compiled last: later searches start with its optimized code. */
let latest: { readonly code: string; readonly by: unknown; readonly module: Prepared } | undefined;

/** The compiled module; null where the platform forbids it (a content security policy, say). */
export function prepared(code: string): Prepared | null {
  try {
    const { Module } = platform();
    if (latest?.code !== code || latest.by !== Module)
      latest = {
        code,
        by: Module,
        module: new Module(Uint8Array.from(atob(code), (letter) => letter.charCodeAt(0))),
      };
    return latest.module;
  } catch {
    return null;
  }
}

/** Null where the platform forbids it. */
export function instantiated(
  module: Prepared,
  memory: Memory,
  grow: (segment: number) => void,
): Instance | null {
  try {
    const { exports } = new (platform().Instance)(module, { env: { memory, grow } });
    return { words: new Int32Array(memory.buffer), memory, exports: exports as Exports };
  } catch {
    return null;
  }
}

function platform(): Platform {
  return (globalThis as unknown as { WebAssembly: Platform }).WebAssembly;
}
