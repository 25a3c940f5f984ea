import { SEGMENTS } from '../states/shape.ts';
import { Blocks, type MemoryLayout } from './blocks.ts';
import { type ControlBlock, SPINS } from './control-block.ts';
import { type Exports, type Instance, instantiated, type Memory, type Prepared } from './instance.ts';
import { Stripes } from './stripes.ts';

/** What a thread needs to create its own instance of the kernel. */
export interface KernelSetup extends MemoryLayout {
  readonly module: Prepared;
  readonly memory: Memory;
}

/** Milliseconds after which a waiting thread checks whether another has failed. */
const DOZE = 100;

/**
 * One thread's part in a round. Threads expand blocks, first come, first served. Then each adds the successors that
 * lie in its own segments of the set, in the order of the blocks. Blocks that all threads have added are appended to
 * the queue, again first come, first served. So the order of states does not depend on the number of threads.
 */
export class RoundWorker {
  /** 0 is the main thread. */
  readonly number: number;
  private readonly exports: Exports;
  private readonly blocks: Blocks;
  private readonly control: ControlBlock;

  constructor(instance: Instance, blocks: Blocks, control: ControlBlock, number: number) {
    this.exports = instance.exports;
    this.blocks = blocks;
    this.control = control;
    this.number = number;
  }

  /** A worker with an instance of its own. */
  static create(
    { module, memory, ...terms }: KernelSetup,
    control: ControlBlock,
    number: number,
  ): RoundWorker {
    let stripes: Stripes | undefined;
    const instance = instantiated(module, memory, (segment) => stripes?.grow(segment));
    if (!instance) throw new Error('cannot instantiate the kernel');
    const blocks = new Blocks(instance, terms);
    stripes = new Stripes(instance, terms.stripes, terms.threads, number);
    instance.exports.thread.value = number;
    return new RoundWorker(instance, blocks, control, number);
  }

  /** Takes over the addresses of the tables. */
  adopt(): void {
    this.blocks.adopt();
  }

  expand(): void {
    while (this.expandNext());
  }

  expandNext(): boolean {
    const { blocks, control, exports } = this;
    const block = control.claimBlock();
    if (block >= control.get('unfinished')) return false;
    const size = control.get('size');
    const from = block * size;
    const count = Math.min(size, control.get('end') - from);
    if (!this.await(() => control.get('ready') >= from + count)) return false;
    exports.expandBlock(blocks.input(from), count, blocks.region(block), blocks.room);
    blocks.finish(block);
    return true;
  }

  /** The second half of a round. */
  place(): void {
    this.add();
    this.append();
  }

  /** Adds the successors in the thread's own segments. */
  add(): void {
    const { blocks, control, exports, number } = this;
    const [from, end] = [number, number + 1].map((at) => Math.floor((at * SEGMENTS) / blocks.threads)) as [
      number,
      number,
    ];
    const count = control.get('unfinished');
    for (let block = 0; block < count; block++) {
      const marks = blocks.marked(block, number);
      blocks.setFresh(block, number, exports.addBlock(blocks.region(block), marks, from, end - from));
    }
  }

  /** Appends the new states of blocks to the queue, as soon as all threads have added theirs. */
  append(): void {
    const { blocks, control, exports } = this;
    const { threads, markStride } = blocks;
    const count = control.get('unfinished');
    let [base, counted] = [0, 0];
    for (let block = control.claimBlock(); block < count; block = control.claimBlock()) {
      for (let owner = 0; owner < threads; owner++)
        if (!this.await((milliseconds) => blocks.hasAdded(block, owner, milliseconds))) return;
      while (counted < block) base += blocks.freshOf(counted++);
      const found = blocks.output(base);
      exports.appendBlock(blocks.region(block), blocks.marked(block, 0), threads, markStride, found);
    }
  }

  /** Waits for other threads; false if the round is abandoned. `done` may block for this number of milliseconds. */
  await(done: (milliseconds: number) => boolean): boolean {
    const { control } = this;
    for (let turn = 0; turn < SPINS; turn++) if (done(0)) return true;
    while (!done(DOZE)) if (control.get('failed') !== 0 || control.get('abandoned') !== 0) return false;
    return true;
  }
}
