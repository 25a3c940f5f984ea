import { createClient } from '@redis/client';
import { pino } from 'pino';
import { onTestFinished, vi } from 'vitest';
import { type RunningNode, runNode } from '../../../src/key-value/server.ts';
import { place } from './machine.ts';

/** Nodes in this process, which are started and stopped one by one. */
export async function nodes(size: number) {
  const where = await place(size);
  const running = new Map<string, RunningNode>();
  onTestFinished(async () => {
    for (const node of running.values()) await node.stop();
    where.remove();
  });
  const configOf = (id: string) => where.configs[Number(id.slice(1)) - 1] as (typeof where.configs)[0];
  const warnings: string[] = [];
  const log = pino({ level: 'warn' }, { write: (line) => void warnings.push(JSON.parse(line).msg) });
  return {
    warnings,
    where,
    configOf,
    async start(id: string, firstStart = false, config = configOf(id)) {
      const node = await runNode(config, { firstStart, log });
      running.set(id, node);
      return node;
    },
    async stop(id: string) {
      await running.get(id)?.stop();
      running.delete(id);
    },
    /** Waits until some nodes know a leader. */
    agree: (...ids: string[]) =>
      vi.waitUntil(() => ids.every((id) => running.get(id)?.runtime.status().leader), 20_000),
    async ask(id: string, ...words: string[]) {
      const client = createClient({ url: `redis://${configOf(id).nodes[id]?.client}` });
      await client.connect();
      const reply = await client.sendCommand(words).catch(({ message }: Error) => message);
      await client.close();
      return reply;
    },
  };
}
