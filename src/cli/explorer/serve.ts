/**
 * A small static file server for the documentation site, used by `synod explore` and `synod check --open`.
 */
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';

export interface StaticServer {
  /** The base URL, without a trailing slash: `http://127.0.0.1:4000`. */
  readonly url: string;
  readonly close: () => Promise<void>;
}

/**
 * Serves the files of a folder on the loopback interface.
 *
 * @param port the TCP port, or 0 for any free port
 * @throws Node's own error if the port cannot be used (`EADDRINUSE`, `EACCES`)
 */
export async function serveFolder(folder: string, port = 0): Promise<StaticServer> {
  const { default: sirv } = await import('sirv');
  const sendFile = sirv(folder, {
    gzip: true,
    // The site may be rebuilt meanwhile, so neither this server nor the browser may remember its files.
    dev: true,
    setHeaders: (response) => response.setHeader('x-content-type-options', 'nosniff'),
  });
  const server = createServer((request, response) => {
    // The package ships only compressed files.
    request.headers['accept-encoding'] = 'gzip';
    // sirv throws on an invalid range, and no page needs one.
    delete request.headers.range;
    sendFile(request, response, () => sendNotFound(folder, response));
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

/** Sends the folder's page 404.html, if there is one. sirv could send that page only with the status 200. */
async function sendNotFound(folder: string, response: ServerResponse): Promise<void> {
  const file = join(folder, '404.html');
  const page = await Promise.any([readFile(file), readFile(`${file}.gz`).then(gunzipSync)]).catch(
    () => undefined,
  );
  response
    .writeHead(404, { 'content-type': page ? 'text/html;charset=utf-8' : 'text/plain' })
    .end(page ?? 'not found\n');
}
