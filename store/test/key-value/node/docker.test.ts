/**
 * The image and the compose file, as far as they can be looked at without Docker: what they name is there, and is what the node takes. That an image is
 * built and runs is not shown.
 */
import { existsSync, readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { synod } from '../../../../test/cli/run.ts';
import { checkClearText, NodeConfig } from '../../../src/key-value/node/config.ts';
import { parseHostAndPort } from '../../../src/node/contracts/interfaces.ts';

const root = new URL('../../../../', import.meta.url);
const textOf = (path: string) => readFileSync(new URL(path, root), 'utf8');

/** The instructions of the image, with those of its last stage separately. */
const instructions = textOf('Dockerfile')
  .replaceAll('\\\n', ' ')
  .split('\n')
  .filter((line) => /^[A-Z]/.test(line))
  .map((line) => {
    const [, name = '', rest = ''] = /^([A-Z]+)\s+(.*)$/.exec(line) ?? [];
    return { name, rest };
  });
const last = instructions.slice(instructions.findLastIndex(({ name }) => name === 'FROM'));
const only = (name: string) => {
  const found = last.filter((each) => each.name === name);
  expect(found, name).toHaveLength(1);
  return found[0]?.rest ?? '';
};

/** Substitutes environment variables as Compose does: ${NAME:-default} and ${NAME:?error message}. */
function interpolated(text: string, environment: Readonly<Record<string, string>>): string {
  return text.replaceAll(/\$\{(\w+):([-?])([^}]*)\}/g, (_whole, name, kind, rest) => {
    const value = environment[name] ?? '';
    if (value !== '') return value;
    if (kind === '?') throw new Error(`${name}: ${rest}`);
    return rest;
  });
}

interface Compose {
  services: Record<
    string,
    {
      image: string;
      command: string;
      restart: string;
      configs: { source: string; target: string }[];
      volumes: string[];
      ports: string[];
    }
  >;
  volumes: Record<string, null>;
  configs: Record<string, { content: string }>;
}
const composed = (environment: Readonly<Record<string, string>>): Compose =>
  parse(interpolated(textOf('compose.yaml'), environment), { merge: true });
const environment = { SYNOD_KEY: 'k'.repeat(64), SYNOD_PASSWORD: 'p'.repeat(64) };

/** Whether `synod` has this command with these options. */
async function known([name = '', ...rest]: readonly string[]): Promise<boolean> {
  const { stdout } = await synod(name, '--help');
  const options = rest.filter((word) => word.startsWith('--'));
  return options.every((word) => stdout.split(/\s/).includes(word));
}

describe('the Docker image', () => {
  test('copies only paths that exist and that .dockerignore keeps', () => {
    const kept = textOf('.dockerignore').split('\n');
    const copied = instructions
      .filter(({ name, rest }) => name === 'COPY' && !rest.startsWith('--from'))
      .flatMap(({ rest }) => rest.split(' ').slice(0, -1));
    expect(copied).toContain('src');
    for (const path of copied) {
      expect(existsSync(new URL(path, root)), path).toBe(true);
      expect(kept).toContain(`!${path}`);
    }
    expect(kept).toContain('*');
  });

  test("runs the package's binary as an unprivileged user, and stops on SIGTERM", async () => {
    const { bin, scripts } = JSON.parse(textOf('package.json'));
    expect(JSON.parse(only('ENTRYPOINT'))).toEqual(['node', `/synod/${bin.synod}`]);
    expect(await known(JSON.parse(only('CMD')))).toBe(true);
    expect(only('USER')).toBe('node');
    const userAt = last.findIndex(({ name }) => name === 'USER');
    expect(last.slice(userAt).some(({ name }) => name === 'RUN' || name === 'COPY')).toBe(false);
    expect(only('STOPSIGNAL')).toBe('SIGTERM');
    expect(Object.keys(scripts)).toContain('build');
  });
});

describe('the compose file', () => {
  test('defines three nodes of one cluster, each with a valid configuration', () => {
    const { services, configs, volumes } = composed(environment);
    expect(Object.keys(services)).toEqual(['n1', 'n2', 'n3']);
    const parsed = Object.entries(services).map(([name, service]) => {
      const [{ source, target } = { source: '', target: '' }] = service.configs;
      const config = NodeConfig.parse(JSON.parse(configs[source]?.content ?? ''));
      expect(config.node).toBe(name);
      expect(() => checkClearText(config)).not.toThrow();
      expect(config.key).toBe(environment.SYNOD_KEY);
      expect(config.password).toBe(environment.SYNOD_PASSWORD);
      expect(service.command.trim().split(/\s+/)).toEqual(['node', '--config', target]);
      // Each node keeps its data in its own volume, mounted where the image declares it.
      expect(service.volumes).toEqual([`${name}:${only('VOLUME')}`]);
      expect(Object.keys(volumes)).toContain(name);
      expect(config.data.startsWith(`${only('VOLUME')}/`)).toBe(true);
      return config;
    });
    for (const { cluster, nodes } of parsed) {
      expect(cluster).toBe(parsed[0]?.cluster);
      expect(nodes).toEqual(parsed[0]?.nodes);
      expect(Object.keys(nodes)).toEqual(Object.keys(services));
    }
  });

  test('starts the nodes again after a reboot', () => {
    for (const { restart } of Object.values(composed(environment).services))
      expect(restart).toBe('unless-stopped');
  });

  test('publishes only ports that the nodes listen on, and the health check uses the HTTP port', () => {
    const { services, configs } = composed(environment);
    const exposed = only('EXPOSE').split(' ').map(Number);
    const published = new Set<string>();
    for (const [name, { ports }] of Object.entries(services)) {
      const { listen, nodes } = NodeConfig.parse(JSON.parse(configs[name]?.content ?? ''));
      for (const kind of ['client', 'peer', 'http'] as const) {
        expect(parseHostAndPort(listen[kind] ?? '').host).toBe('0.0.0.0');
        expect(parseHostAndPort(listen[kind] ?? '').port).toBe(
          parseHostAndPort(nodes[name]?.[kind] ?? '').port,
        );
        expect(parseHostAndPort(nodes[name]?.[kind] ?? '').host).toBe(name);
        expect(exposed).toContain(parseHostAndPort(listen[kind] ?? '').port);
      }
      expect(only('HEALTHCHECK')).toContain(
        `http://127.0.0.1:${parseHostAndPort(listen.http ?? '').port}/health`,
      );
      for (const port of ports) {
        const [, host = '', own] = /^127\.0\.0\.1:(\d+):(\d+)$/.exec(port) ?? [];
        expect(published.has(host)).toBe(false);
        published.add(host);
        expect([
          parseHostAndPort(listen.client ?? '').port,
          parseHostAndPort(listen.http ?? '').port,
        ]).toContain(Number(own));
      }
    }
  });

  test('passes --first-start on request, and requires SYNOD_KEY', async () => {
    const { services } = composed({ ...environment, FIRST_START: '--first-start' });
    for (const { command } of Object.values(services)) {
      expect(command).toMatch(/ --first-start$/);
      expect(await known(command.split(' '))).toBe(true);
    }
    expect(await known(['node', '--first-starts'])).toBe(false);
    expect(() => composed({})).toThrow('SYNOD_KEY: expected the key of the cluster');
  });
});
