/**
 * Before all tests: temporary files go to a folder of the run, which is removed with whatever a test that died has left in it. The
 * command line is built there as it ships: it starts in half the time that its sources take, and tests start it hundreds of times.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { bundleAsPackage } from '../scripts/bundle.ts';

export default async function setUp(): Promise<() => void> {
  const before = process.env['TMPDIR'];
  const folder = mkdtempSync(join(tmpdir(), 'synod-run-'));
  process.env['TMPDIR'] = folder;
  await bundleAsPackage(join(folder, 'package'));
  return () => {
    rmSync(folder, { recursive: true, force: true });
    if (before === undefined) delete process.env['TMPDIR'];
    else process.env['TMPDIR'] = before;
  };
}
