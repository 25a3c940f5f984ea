import { once } from 'node:events';
import { createServer } from 'node:http';
import { expect, onTestFinished, test } from 'vitest';
import { freePorts } from '../../../../test/ports.ts';
import { fetchFromNode } from '../../../src/key-value/http/fetch.ts';

/** Ports that the global `fetch` refuses. */
const REFUSED = [6000, 6566, 6665, 6666, 6667, 6668, 6669, 6679, 6697, 10080];

test('requests reach ports that fetch refuses', async () => {
  const server = createServer(async (request, response) => {
    let text = `${request.method} ${request.headers.authorization} `;
    for await (const chunk of request) text += chunk;
    response.writeHead(409, { 'x-own': 'a' }).end(`${text}${'é'.repeat(100_000)}`);
  });
  onTestFinished(() => void server.close());
  for (const port of REFUSED) {
    server.listen(port, '127.0.0.1');
    if (await once(server, 'listening').catch(() => undefined)) break;
  }
  const { port } = server.address() as { port: number };
  const url = `http://127.0.0.1:${port}/`;
  await expect(fetch(url)).rejects.toMatchObject({ cause: { message: 'bad port' } });
  const options = { method: 'POST', headers: { authorization: 'me' }, body: 'ü' } as const;
  const answer = await fetchFromNode(url, options);
  expect([answer.status, answer.ok, answer.headers.get('x-own')]).toEqual([409, false, 'a']);
  expect(await answer.text()).toBe(`POST me ü${'é'.repeat(100_000)}`);
  expect((await fetchFromNode(url, { method: 'HEAD' })).status).toBe(409);
});

test('a request that times out or cannot connect rejects with the cause', async () => {
  const [port] = await freePorts(1);
  const server = createServer(() => {}).listen(port, '127.0.0.1');
  await once(server, 'listening');
  const url = `http://127.0.0.1:${port}/`;
  const late = fetchFromNode(url, { signal: AbortSignal.timeout(50) });
  await expect(late).rejects.toMatchObject({ cause: { name: 'TimeoutError' } });
  server.close();
  await once(server, 'close');
  await expect(fetchFromNode(url)).rejects.toThrow('ECONNREFUSED');
});
