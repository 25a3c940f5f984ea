/** The guide's advice on leases, batches, snapshots and a single decree, each with a right and a wrong server. */
import { describe, expect, test } from 'vitest';
import { assertMultiPaxosSample } from '../../../src/index.ts';
import { fixturePath } from '../../fixtures.ts';
import { callAsFunctions } from '../../programs-as-functions.ts';
import { python, variant } from './servers.ts';

callAsFunctions('test/fixtures/programs/elected.mjs');

const SAFETY = { properties: ['validity', 'agreement', 'stability'] };
const assertSample = (words: string, options: object) =>
  assertMultiPaxosSample(variant(words), { servers: 3, walks: 8, steps: 100, strict: true, ...options });

describe('a server in the shape of a real library', python, () => {
  test.each([
    ['Leases', {}],
    ['Batches', {}],
    ['Snapshots', { walks: 16 }],
    ['OpaqueSnapshots', { walks: 16 }],
    ['Decree', SAFETY],
  ])('passes with %s', async (shape, options) => {
    expect(await assertSample(`correct ${shape}`, options)).toMatchObject({ accepted: true });
  });

  test('passes if it needs a majority of other servers after a restart, and says so', async () => {
    const report = await assertSample('correct Recovers', {});
    expect(report.scope?.assumed).toContainEqual(expect.stringContaining('is not recovering'));
  });

  test.each([
    ['hides-recovery Recovers', 'no-recovery', {}],
    ['never-recovers Recovers', 'is still recovering', {}],
    ['endless-lease Leases', 'none of them becomes the leader', { walks: 50 }],
    ['cuts-batch Batches', 'agreement is violated', {}],
    ['shifts-snapshot Snapshots', 'agreement is violated', { ...SAFETY, walks: 100 }],
    ['forgets-votes Decree', 'agreement is violated', SAFETY],
  ])('fails with %s: %s', async (words, text, options) => {
    await expect(assertSample(words, options)).rejects.toThrow(text);
  });
});

describe('a leader that does not resend a lost proposal', () => {
  const assertElected = (words: string) =>
    assertMultiPaxosSample(`node '${fixturePath('programs/elected.mjs')}' ${words}`, {
      servers: 3,
      walks: 60,
      strict: true,
    });

  test('passes if it then starts its timer election, and the report says so', async () => {
    const { scope } = await assertElected('retries-by-election');
    expect(scope?.assumed).toContainEqual(expect.stringContaining('its own timer election'));
  });

  test.each(['never-retries', 'never-retries lists-election'])('fails with %s', async (words) => {
    await expect(assertElected(words)).rejects.toThrow('no-recovery');
  });
});
