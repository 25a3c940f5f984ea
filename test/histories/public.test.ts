/**
 * Published histories with known verdicts. The tests are skipped if the files are not next to the checkout.
 */

import { readdirSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { checkHistory } from '../../src/histories/check.ts';
import { readHistory } from '../../src/histories/read.ts';
import { needsShared } from '../needs.ts';
import { hasShared, sharedPath } from '../shared.ts';

const folder = sharedPath('histories/');

/** The Jepsen logs of etcd that contain a wrong reply. */
const WRONG_IN_ETCD = /_(000|010|015|020|040|057|085|097|099)\.log$/;

const isWrong = (file: string) => (file.endsWith('.log') ? WRONG_IN_ETCD.test(file) : /-bad[-.]/.test(file));

/** The keys of Porcupine's key-value store start empty, and the registers of Knossos's transactions at 0. */
function initialValueOf(file: string): string | undefined {
  if (file.endsWith('.txt')) return '';
  return file.includes('multi-register') ? '0' : undefined;
}

const files = hasShared
  ? ['knossos', 'porcupine'].flatMap((from) =>
      readdirSync(`${folder}${from}`).map((file) => `${from}/${file}`),
    )
  : [];

describe('published histories get their known verdicts', needsShared, () => {
  test.each(hasShared ? files : ['shared/histories is not next to the checkout'])('%s', async (file) => {
    const { verdict, violation } = checkHistory(
      await readHistory(`${folder}${file}`, { initial: initialValueOf(file) }),
    );
    expect(verdict).toBe(isWrong(file) ? 'violated' : 'holds');
    if (violation) expect(violation).toMatchObject({ shortest: true, all: true });
  });
});
