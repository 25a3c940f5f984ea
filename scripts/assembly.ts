/** Compiles the checker's kernel from AssemblyScript to WebAssembly, for `npm run kernel` and for tests. */
import { execFile } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

/** The compiler needs a process of its own, because importing it replaces built-ins such as `Array.prototype.sort`. */
const COMPILER = createRequire(import.meta.url).resolve('assemblyscript/bin/asc.js');
/**
 * `--liftoff-only` keeps V8 from optimizing the compiler's own WebAssembly, which would double the CPU time. Without
 * `--enable-source-maps`, the compiler would start itself again.
 */
const NODE_FLAGS = ['--liftoff-only', '--enable-source-maps'];
const SOURCE_FOLDER = new URL('../model-check/kernel/assembly/', import.meta.url);
const COMPILER_OPTIONS = [
  '-O3',
  '--noAssert',
  '--runtime',
  'stub',
  '--importMemory',
  '--use',
  'abort=',
  // Several threads may share the memory.
  '--enable',
  'threads,simd',
  '--sharedMemory',
  '--maximumMemory',
  '65536',
];

/** Returns the text of each source file of the kernel, indexed by file name. */
export function readKernelSource(): Record<string, string> {
  return Object.fromEntries(
    readdirSync(SOURCE_FOLDER)
      .sort()
      .map((name) => [name, readFileSync(new URL(name, SOURCE_FOLDER), 'utf8')]),
  );
}

/** Compiles source files to one WebAssembly module that has all their exports, and returns it in base64. */
export async function compileKernel(source: Readonly<Record<string, string>>): Promise<string> {
  const files: Record<string, string> = {
    ...source,
    'all.ts': Object.keys(source)
      .map((name) => `export * from './${name.replace('.ts', '')}';`)
      .join('\n'),
  };
  const folder = mkdtempSync(join(tmpdir(), 'synod-kernel-'));
  try {
    for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
    const args = [...NODE_FLAGS, COMPILER, 'all.ts', ...COMPILER_OPTIONS, '--outFile', 'kernel.wasm'];
    await promisify(execFile)(process.execPath, args, { cwd: folder });
    return readFileSync(join(folder, 'kernel.wasm'), 'base64');
  } finally {
    rmSync(folder, { recursive: true });
  }
}
