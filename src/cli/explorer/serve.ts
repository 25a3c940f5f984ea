/**
 * A small static file server for the documentation site, used by `synod explore` and `synod check --open`.
 */
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { extname, join, relative } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { withForwardSlashes } from '../../support/paths.ts';

/** The package ships each file of the site compressed, with this suffix. */
const COMPRESSED_SUFFIX = /\.gz$/;

const CONTENT_TYPES: Readonly<Record<string, string>> = {
  '.css': 'text/css; charset=utf-8',
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.json': 'application/json',
  '.svg': 'image/svg+xml',
};

export interface StaticServer {
  /** The base URL, without a trailing slash: `http://127.0.0.1:4000`. */
  readonly url: string;
  readonly close: () => Promise<void>;
}

/**
 * Serves the files of a folder on the loopback interface. The files are listed once at startup, and only
 * listed files are served, so no request can reach outside the folder.
 *
 * @param port the TCP port, or 0 for any free port
 * @throws Node's own error if the port cannot be used (`EADDRINUSE`, `EACCES`)
 */
export async function serveFolder(folder: string, port = 0): Promise<StaticServer> {
  const files = mapUrlPathsToFiles(folder);
  const server = createServer(async ({ method = '', url = '/' }, response) => {
    const file = files.get(decodeUrlPath(url));
    if (method !== 'GET' && method !== 'HEAD') response.writeHead(405, { allow: 'GET, HEAD' }).end();
    else if (file === undefined) await sendFile(response, 404, files.get('/404.html'));
    else await sendFile(response, 200, file);
  });
  await once(server.listen(port, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}

/**
 * Maps each URL path to the file that it serves. A page is also available without its `.html` extension, and
 * an `index.html` under the path of its folder.
 */
function mapUrlPathsToFiles(folder: string): ReadonlyMap<string, string> {
  const paths = new Map<string, string>();
  for (const entry of readdirSync(folder, { recursive: true, withFileTypes: true })) {
    if (!entry.isFile()) continue;
    const file = join(entry.parentPath, entry.name);
    const path = `/${withForwardSlashes(relative(folder, file))}`.replace(COMPRESSED_SUFFIX, '');
    for (const urlPath of [path, path.replace(/\.html$/, ''), path.replace(/\/index\.html$/, '/')])
      paths.set(urlPath, file);
  }
  return paths;
}

/** Returns the percent-decoded path of a request's URL, or the raw path if its encoding is invalid. */
function decodeUrlPath(url: string): string {
  const path = url.replace(/[?#].*$/s, '');
  try {
    return decodeURIComponent(path);
  } catch {
    return path;
  }
}

async function readContent(file: string): Promise<Buffer> {
  const stored = await readFile(file);
  return COMPRESSED_SUFFIX.test(file) ? gunzipSync(stored) : stored;
}

/** Responds with a file, or with a plain 404 if the file is missing or unreadable. */
async function sendFile(response: ServerResponse, status: number, file: string | undefined): Promise<void> {
  const content = file === undefined ? undefined : await readContent(file).catch(() => undefined);
  const contentType =
    CONTENT_TYPES[extname(file?.replace(COMPRESSED_SUFFIX, '') ?? '')] ?? 'application/octet-stream';
  if (content === undefined) {
    response.writeHead(404, { 'content-type': 'text/plain; charset=utf-8' }).end('not found\n');
    return;
  }
  response
    .writeHead(status, {
      'content-type': contentType,
      'content-length': content.length,
      'x-content-type-options': 'nosniff',
      // The URLs stay the same when the site is rebuilt, so browsers must revalidate their copies.
      'cache-control': 'no-cache',
    })
    .end(response.req.method === 'HEAD' ? undefined : content);
}
