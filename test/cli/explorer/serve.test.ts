/** The site's server serves only the files in its folder, with the correct content types. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import { beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { type StaticServer, serveFolder } from '../../../src/cli/explorer/serve.ts';
import { siteFolder } from '../../../src/cli/explorer/site.ts';
import { temporaryFolder } from '../run.ts';

const FILES = {
  'index.html': 'the first page',
  'explorer.html': 'the explorer',
  'reading/index.html': 'the reading',
  'a b.json': '{}',
  'assets/style.css': 'a {}',
  'assets/app.js': '1',
  'assets/picture.svg': '<svg/>',
} as const;

/** Creates a folder with these files, and a file outside it that must not be served. */
function folderWith(files: Readonly<Record<string, string>>): string {
  const above = temporaryFolder();
  writeFileSync(join(above, 'secret.html'), 'a secret');
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(join(above, 'site', path, '..'), { recursive: true });
    writeFileSync(join(above, 'site', path), text);
  }
  return join(above, 'site');
}

/** Requests a path verbatim, because `fetch` would normalize it. */
function ask(url: string, path: string, method = 'GET') {
  return new Promise<{ status: number; type: string | undefined; text: string }>((resolve, reject) => {
    request(url, { path, method }, (response) => {
      let text = '';
      response.setEncoding('utf8').on('data', (more) => {
        text += more;
      });
      response.on('end', () =>
        resolve({ status: response.statusCode ?? 0, type: response.headers['content-type'], text }),
      );
    })
      .on('error', reject)
      .end();
  });
}

describe('the static file server', () => {
  let folder: string;
  let served: StaticServer;
  beforeEach(async () => {
    folder = folderWith(FILES);
    served = await serveFolder(folder);
    onTestFinished(async () => await served.close());
  });

  test.each([
    ['/', 'index.html', 'text/html;charset=utf-8'],
    ['/index.html', 'index.html', 'text/html;charset=utf-8'],
    ['/explorer', 'explorer.html', 'text/html;charset=utf-8'],
    ['/explorer.html?x=../..', 'explorer.html', 'text/html;charset=utf-8'],
    ['/reading/', 'reading/index.html', 'text/html;charset=utf-8'],
    ['/a%20b.json', 'a b.json', 'application/json'],
    ['/assets/style.css', 'assets/style.css', 'text/css'],
    ['/assets/app.js', 'assets/app.js', 'text/javascript'],
    ['/assets/picture.svg', 'assets/picture.svg', 'image/svg+xml'],
  ] as const)('responds to %s with %s as %s', async (path, file, type) => {
    expect(await ask(served.url, path)).toEqual({ status: 200, type, text: FILES[file] });
  });

  test.each([
    '/../secret.html',
    '/%2e%2e/secret.html',
    '/..%2fsecret.html',
    '/assets/../../secret.html',
    '/assets/..%5c..%5csecret.html',
    '//secret.html',
    '/etc/passwd',
    '/%00',
    '/%',
    '/nothing.html',
    '/assets/',
    'http://elsewhere/secret.html',
  ])('responds to %s with 404', async (path) => {
    expect(await ask(served.url, path)).toEqual({
      status: 404,
      type: 'text/plain',
      text: 'not found\n',
    });
  });

  test.each([
    ['404.html', 'no such page'],
    ['404.html.gz', gzipSync('no such page')],
  ])('responds to a wrong address with the page %s', async (file, content) => {
    writeFileSync(join(folder, file), content);
    expect(await ask(served.url, '/reading/nothing.html')).toEqual({
      status: 404,
      type: 'text/html;charset=utf-8',
      text: 'no such page',
    });
  });

  test('survives a deleted file and an invalid range', async () => {
    rmSync(join(folder, 'explorer.html'));
    expect((await ask(served.url, '/explorer')).status).toBe(404);
    expect((await fetch(served.url, { headers: { range: 'bytes=5-2' } })).status).toBe(200);
  });

  test('listens on the loopback address, and accepts HEAD', async () => {
    expect(served.url).toMatch(/^http:\/\/127\.0\.0\.1:\d+$/);
    expect(await ask(served.url, '/', 'HEAD')).toEqual({
      status: 200,
      type: 'text/html;charset=utf-8',
      text: '',
    });
  });

  test('fails with EADDRINUSE if the port is in use', async () => {
    const port = Number(new URL(served.url).port);
    await expect(serveFolder(folder, port)).rejects.toMatchObject({ code: 'EADDRINUSE' });
  });
});

describe('the site', () => {
  test('of the package is found, and served from its compressed files', async () => {
    const root = temporaryFolder();
    mkdirSync(join(root, 'dist/site'), { recursive: true });
    writeFileSync(join(root, 'dist/site/explorer.html.gz'), gzipSync('the explorer'));
    const { url, close } = await serveFolder(siteFolder(pathToFileURL(join(root, 'dist/cli/main.js')).href));
    onTestFinished(close);
    const response = await fetch(`${url}/explorer`);
    expect([response.headers.get('content-type'), await response.text()]).toEqual([
      'text/html;charset=utf-8',
      'the explorer',
    ]);
  });

  test.each(['src/cli/explorer/site.ts', 'dist/src/runs/site.js'])('is found from %s', (module) => {
    const root = temporaryFolder();
    const from = pathToFileURL(join(root, module)).href;
    expect(() => siteFolder(from)).toThrow(
      /^the site is missing from docs\/\.vitepress\/dist: build it with npm run docs/,
    );
    mkdirSync(join(root, 'docs/.vitepress/dist'), { recursive: true });
    writeFileSync(join(root, 'docs/.vitepress/dist/explorer.html'), '');
    expect(siteFolder(from)).toBe(join(root, 'docs/.vitepress/dist/'));
  });
});
