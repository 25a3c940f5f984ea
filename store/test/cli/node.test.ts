import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { folderForAll, synod, temporaryFile } from '../../../test/cli/run.ts';
import { freeClusterPort } from '../../../test/ports.ts';
import { place } from '../key-value/node/machine.ts';

const folder = folderForAll();

const nodes = { n1: { peer: '127.0.0.1:1', client: '127.0.0.1:2' } };
const valid = { cluster: 'c', node: 'n1', data: 'd', key: 'a key of sixteen', nodes };

describe('synod node and synod status with an invalid configuration', () => {
  test.each([
    ['not json', /config\.json: column 1: expected valid JSON, which has no comments or trailing commas$/m],
    ['{"key": HUNTER2}', /config\.json: column 9: expected valid JSON/],
    ['{"key": 9182.x}', /config\.json: column 14: expected valid JSON/],
    [Buffer.from('{"key":"HUNTER2 \u00e4"}', 'latin1'), /line 1: a string: expected text in UTF-8/],
    ['["HUNTER2"]', /config\.json: a list: expected an object/],
    [{ ...valid, password: 9182 }, /: password: a number: expected a string/],
    [{ ...valid, listen: { peer: { key: 'HUNTER2' } } }, /: listen: peer: an object: expected a string/],
    [{ ...valid, node: 'n2' }, /: node: "n2": expected one of n1$/m],
    [{ ...valid, key: 'short' }, /: key: a string: expected at least 16 characters$/m],
    [
      { ...valid, nodes: { n1: { peer: 'x', client: '127.0.0.1:2' } } },
      /: nodes: n1: peer: "x": expected a host and a port/,
    ],
    [{ ...valid, nodes: { n1: { peer: 'h:70000', client: 'h:2' } } }, /expected a port below 65536$/m],
    [{ ...valid, password: '$(HUNTER2)' }, /: password: a string: expected the secret itself/],
    [{ ...valid, tls: true }, /: tls: true: expected an object/],
    [{ ...valid, tls: { peers: { cert: 'c', key: 'k' } } }, /: tls: peers: ca: nothing: expected a string/],
    [{ ...valid, colour: 1 }, /"colour": is not a known name here$/m],
    [{ ...valid, settings: { heartbeat: 0 } }, /: settings: heartbeat: 0: /],
  ])('refuse %j', async (config, reason) => {
    const file = join(folder, 'config.json');
    const isText = typeof config === 'string' || Buffer.isBuffer(config);
    writeFileSync(file, isText ? config : JSON.stringify(config));
    for (const command of ['node', 'status']) {
      const { status, stdout, stderr } = await synod(command, '--config', file);
      expect(stderr).toMatch(reason);
      expect(stderr).toMatch(/^synod: .*config\.json: .*\n$/);
      // The message must not quote any part of a secret.
      expect(stderr).not.toMatch(/HUNTER|short|9182/);
      expect([status, stdout]).toEqual([2, '']);
    }
  });

  test.each([
    ['one that is not there', 'none.json', 'ENOENT'],
    ['a folder', '.', 'EISDIR'],
  ])('refuse an unreadable file: %s', async (_, name, code) => {
    for (const command of ['node', 'status']) {
      const { status, stderr } = await synod(command, '--config', join(folder, name));
      expect(stderr).toContain(
        `cannot read ${join(folder, name)}: ${code} (expected the configuration of a node`,
      );
      expect(status).toBe(2);
    }
  });
});

test('synod node does not start without data, unless it is the first start', async () => {
  const where = await place(1);
  const { status, stderr } = await synod('node', '--config', where.files[0] as string);
  where.remove();
  expect(stderr).toMatch(
    /has no data of a node\. .*--first-start\. A node that has lost its data has lost its votes/,
  );
  expect(JSON.parse(stderr)).toMatchObject({ level: 60, node: 'n1', msg: 'the node cannot start' });
  expect(status).toBe(2);
});

test('synod status reports nodes that do not respond', async () => {
  const where = await place(2);
  const { status, stdout } = await synod('status', '--config', where.files[0] as string);
  where.remove();
  expect(stdout).toMatch(/^n1 {2}no response: .*\nn2 {2}no response: .*\n✗ not serving: no node responds\n$/);
  expect(status).toBe(1);
});

describe('synod cluster refuses', () => {
  test.each([
    [['--nodes', '0'], /--nodes: "0": expected a whole number from 1 to 9/],
    [['--nodes', 'x'], /--nodes: "x": expected a whole number/],
    [['--port', '80'], /--port: "80": expected a whole number from 1024 to 65000/],
  ])('%j', async (args, reason) => {
    const { status, stderr } = await synod('cluster', '--folder', join(folder, 'new'), ...args);
    expect(stderr).toMatch(reason);
    expect(status).toBe(2);
  });

  test('a folder that cannot be created', async () => {
    const belowFile = join(temporaryFile('file', ''), 'cluster');
    const port = String(await freeClusterPort(3));
    const { status, stderr } = await synod('cluster', '--folder', belowFile, '--port', port);
    expect(stderr).toMatch(/^synod: --folder: cannot create the folder ".*": ENO\w+\n$/);
    expect(status).toBe(2);
  });

  test('an existing folder that holds no cluster', async () => {
    mkdirSync(join(folder, 'other'));
    const { status, stderr } = await synod('cluster', '--folder', join(folder, 'other'));
    expect(stderr).toMatch(/exists, but does not contain a cluster/);
    expect(status).toBe(2);
  });
});
