/** Data folders and a backup from released versions load without loss. They are in `fixtures/released`. */

import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createClient, RESP_TYPES } from '@redis/client';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { synod, temporaryFolder } from '../../../../test/cli/run.ts';
import { fixturePath, RELEASED_COMMITS, releasesSince } from '../../../../test/fixtures.ts';
import { freePorts } from '../../../../test/ports.ts';
import { type NodeConfig, readConfig } from '../../../src/key-value/node/config.ts';
import { type RunningNode, runNode } from '../../../src/key-value/server.ts';

const WRITERS_OF_FORMAT_2 = ['50f0789', '0c6d19c', '53038f0'];
/** A store that 0.12.0 has restored. Its data has the new row `marks`, and its backup has a `generation`. */
const RESTORED_STORE = '0f697aa';
const PATIENCE = { timeout: 120_000, interval: 100 };

/** Keys and values are in base64; a long value is given by its hash. The oldest set has its keys as text. */
interface Expected {
  readonly values?: readonly (readonly [string, string | { readonly sha256: string }])[];
  readonly values_base64?: Readonly<Record<string, string>>;
  readonly absent: readonly string[];
  readonly expiring?: readonly string[];
  /** The duration of the leases in milliseconds, and the Unix time in seconds at which they were written. */
  readonly lasts?: number;
  readonly written?: number;
  /** The generation of a store that was restored. Another restore raises it. */
  readonly generation?: number;
}

/**
 * Unpacks a data set, and gives its nodes free ports. Returns the paths of their configurations.
 *
 * @param prefix `new-` selects the configurations of an empty cluster, which a data set has if its members have changed
 */
async function unpack(
  commit: string,
  prefix = '',
): Promise<{ readonly folder: string; readonly files: string[] }> {
  const parent = temporaryFolder();
  execFileSync('tar', ['-xzf', fixturePath('released', `data-${commit}.tar.gz`), '-C', parent]);
  const folder = join(parent, 'h');
  const ids = readdirSync(folder).flatMap((name) => /^n\d+(?=\.json$)/.exec(name) ?? []);
  const files = ids.map(
    (id) => [`${prefix}${id}.json`, `${id}.json`].map((name) => join(folder, name)).find(existsSync)!,
  );
  const ports = await freePorts(15);
  for (const file of files) {
    const config = JSON.parse(readFileSync(file, 'utf8'));
    // A node that was added later is missing from the earlier files, and the log has its old address.
    for (const id of new Set([...Object.keys(config.nodes), ...ids])) {
      const address = (offset: number) => `127.0.0.1:${ports[3 * Number(id.slice(1)) + offset]}`;
      config.nodes[id] = { peer: address(0), client: address(1), http: address(2) };
    }
    writeFileSync(file, JSON.stringify(config));
  }
  return { folder, files };
}

async function startNodes(configs: readonly NodeConfig[], firstStart = false): Promise<() => Promise<void>> {
  const running: RunningNode[] = [];
  const stopAll = async () => {
    for (const node of running.splice(0)) await node.stop();
  };
  onTestFinished(stopAll);
  for (const config of configs) running.push(await runNode(config, { firstStart }));
  return stopAll;
}

async function expectWholeStore(config: NodeConfig, commit: string): Promise<void> {
  const expected: Expected = JSON.parse(readFileSync(fixturePath('released', `data-${commit}.json`), 'utf8'));
  const entries =
    expected.values ??
    Object.entries(expected.values_base64 ?? {}).map(
      ([key, value]) => [Buffer.from(key).toString('base64'), value] as const,
    );
  expect(entries.length).toBeGreaterThanOrEqual({ '1b0eff8': 181, e6a2ce4: 178 }[commit] ?? 183);
  const client = createClient({ url: `redis://${config.nodes[config.node]?.client}` });
  await client.connect();
  const keys = entries.map(([key]) => Buffer.from(key, 'base64'));
  const binary = client.withTypeMapping({ [RESP_TYPES.BLOB_STRING]: Buffer });
  // Nodes reply TRYAGAIN until they have a leader.
  const [size, absent, values, times] = await vi.waitFor(
    () =>
      Promise.all([
        client.dbSize(),
        client.mGet([...expected.absent]),
        Promise.all(keys.map((key) => binary.get(key))),
        Promise.all(keys.map((key) => client.pTTL(key))),
      ]),
    PATIENCE,
  );
  expect(size).toBe(entries.length);
  expect(Number(await client.get('synod:generation'))).toBeGreaterThanOrEqual(expected.generation ?? 0);
  expect(absent).toEqual(expected.absent.map(() => null));
  expect(values.map((value) => value && hash('sha256', value))).toEqual(
    entries.map(([, value]) =>
      typeof value === 'string' ? hash('sha256', Buffer.from(value, 'base64')) : value.sha256,
    ),
  );
  const { expiring = [], lasts = 0, written = 0 } = expected;
  const minLeft = lasts - Math.max(0, Date.now() - 1000 * written) - 3_600_000;
  expect(times.map((left) => (left >= Math.max(0, minLeft) && left <= lasts ? 'expires' : left))).toEqual(
    entries.map(([key]) => (expiring.includes(key) ? 'expires' : -1)),
  );
  await vi.waitFor(() => client.set('probe', 'v', { expiration: { type: 'PX', value: 50 } }), PATIENCE);
  await vi.waitFor(async () => expect(await client.exists('probe')).toBe(0), PATIENCE);
  await client.close();
}

describe('data written by a released version', () => {
  test.each([...RELEASED_COMMITS, RESTORED_STORE])(
    'has all its keys before and after the format upgrade: %s',
    async (commit) => {
      const configs = (await unpack(commit)).files.map((file) => readConfig(file));
      expect(configs).toHaveLength(3);
      const formats = () =>
        configs.map(({ data }) => JSON.parse(readFileSync(join(data, 'identity.json'), 'utf8')).format);
      for (const format of WRITERS_OF_FORMAT_2.includes(commit) ? [2, 3] : [3]) {
        expect(formats()).toEqual([format, format, format]);
        const stopAll = await startNodes(configs);
        for (const config of configs) await expectWholeStore(config, commit);
        await expect.poll(formats).toEqual([3, 3, 3]);
        await stopAll();
      }
    },
  );

  test.each([...releasesSince('53038f0'), RESTORED_STORE])(
    'is fully restored from the backup of %s',
    async (commit) => {
      const { folder, files } = await unpack(commit, 'new-');
      const configs = files.map((file) => readConfig(file));
      for (const { data } of configs) rmSync(data, { recursive: true, force: true });
      await startNodes(configs, true);
      const restored = await synod('restore', join(folder, 'store.backup'), '--config', files[0] as string);
      expect(restored.status, restored.stdout).toBe(0);
      for (const config of configs) await expectWholeStore(config, commit);
    },
  );
});
