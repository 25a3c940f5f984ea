/** A cluster of three initial nodes, and a fourth that may join it, which only its own configuration has. */
import { writeFileSync } from 'node:fs';
import type { NodeConfig } from '../../../src/key-value/node/config.ts';
import type { Settings } from '../../../src/node/runtime/settings.ts';
import { type Place, place } from './machine.ts';

export const FIRST = ['n1', 'n2', 'n3'] as const;

export interface Growing extends Place {
  /** The fourth, as an argument of `synod reconfigure add`. */
  readonly newcomer: string;
}

export async function growing(settings: Partial<Settings> = {}): Promise<Growing> {
  const where = await place(4, { settings });
  const nodes = where.configs[0]?.nodes ?? {};
  const three = Object.fromEntries(FIRST.map((id) => [id, nodes[id]])) as NodeConfig['nodes'];
  const configs = where.configs.map((config) =>
    config.node === 'n4' ? { ...config, first: [...FIRST] } : { ...config, nodes: three },
  );
  for (const [at, config] of configs.entries())
    writeFileSync(where.files[at] as string, JSON.stringify(config));
  const { peer, client, http } = nodes['n4'] as NodeConfig['nodes'][string];
  return { ...where, configs, newcomer: `n4=${peer},${client},${http}` };
}
