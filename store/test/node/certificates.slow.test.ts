import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { folderForAll, root, temporaryFolder } from '../../../test/cli/run.ts';
import { needsTool } from '../../../test/needs.ts';
import { has } from '../../../test/programs.ts';
import { CertificateFiles } from '../../src/node/net/certificates.ts';

const fixture = (name: string) => readFileSync(join(root, 'store/test/fixtures', name), 'utf8');
const valid = { cert: fixture('node.pem'), key: fixture('node.key'), ca: fixture('ca.pem') };
const stranger = { cert: fixture('stranger.pem'), key: fixture('stranger.key') };

/** Loads the valid files, and then replaces some of them. */
function renewWith(change: Partial<typeof valid>, now = Date.now()) {
  const folder = temporaryFolder();
  const files = { cert: join(folder, 'cert'), key: join(folder, 'key'), ca: join(folder, 'ca') };
  const write = (texts: object) => {
    for (const [name, text] of Object.entries(texts)) writeFileSync(join(folder, name), text);
  };
  write(valid);
  vi.useFakeTimers({ toFake: ['performance', 'Date'], now });
  onTestFinished(() => void vi.useRealTimers());
  const running = new CertificateFiles(files);
  write(change);
  vi.advanceTimersByTime(2000);
  return { files, warnings: running.listWarnings(), inUse: running.credentials.latest?.() };
}

function expectUnusable(change: Partial<typeof valid>, now?: number) {
  const { files, warnings, inUse } = renewWith(change, now);
  expect(warnings).toEqual([expect.stringContaining('the previous certificate stays in use')]);
  expect(inUse).toEqual(valid);
  return files;
}

const damages = {
  empty: () => '',
  blank: () => '\n',
  'cut off': (text: string) => text.slice(0, 120),
  'zero bytes': (text: string) => '\0'.repeat(text.length),
};
const cases = (['cert', 'key', 'ca'] as const).flatMap((name) =>
  Object.entries(damages).map(([how, damage]) => [name, how, damage(valid[name])] as const),
);

test.each<readonly [string, string, string]>([
  ...cases,
  ['ca', 'cut off in its second certificate', valid.ca + stranger.cert.slice(0, 120)],
  ['cert', 'a key', valid.key],
  ['key', 'of another certificate', stranger.key],
])('a %s file that is %s is not used, and is refused at a start', (name, _, text) => {
  const files = expectUnusable({ [name]: text });
  expect(() => new CertificateFiles(files)).toThrow(files[name as 'ca']);
});

test('a renewal that the peers would refuse is not used', () => {
  expectUnusable(stranger);
});

test('a start with a certificate that is not yet valid gets a warning until the certificate is valid', () => {
  const { files } = renewWith({}, /* now */ 0);
  const started = new CertificateFiles(files);
  expect(started.listWarnings()).toEqual([expect.stringMatching(/will refuse this node: .*valid only from/)]);
  vi.advanceTimersByTime(vi.getRealSystemTime());
  expect(started.listWarnings()).toEqual([]);
});

describe(
  'with a certificate that expires in two days',
  needsTool('openssl', has('openssl', 'version')),
  () => {
    const folder = folderForAll();
    const read = (name: string) => readFileSync(join(folder, name), 'utf8');
    beforeAll(() => {
      const request = 'req -x509 -newkey ed25519 -nodes -days 2 -subj /CN=n1 -keyout key -out cert';
      execFileSync('openssl', request.split(' '), { cwd: folder, stdio: 'pipe' });
    });

    test('any certificate of the authorities gets the warning', () => {
      const ca = valid.ca + read('cert');
      expect(renewWith({ ca })).toMatchObject({
        warnings: [expect.stringContaining('ca expires at')],
        inUse: { ca },
      });
    });

    test('its key, which has another type, is not used', () => {
      expectUnusable({ key: read('key') });
    });

    test('it is refused once it has expired', () => {
      const later = Date.now() + 3 * 86_400_000;
      const files = expectUnusable({ cert: read('cert'), key: read('key'), ca: read('cert') }, later);
      expect(() => new CertificateFiles(files)).toThrow('the certificate expired at');
    });
  },
);

test('the text of a key in place of its path is refused without being quoted', () => {
  expect(() => new CertificateFiles(valid)).toThrow(/^tls: expected the paths of PEM files, not their text$/);
});
