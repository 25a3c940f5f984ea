/** Runs the Slurm and Kubernetes examples in docs/examples, shard by shard, with few walks. */
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { z } from 'zod';
import { SimulationReport } from '../../model-check/index.ts';
import { built, root, start, synodOnPath, temporaryFolder } from '../cli/run.ts';

const manifest = readFileSync(join(root, 'docs/examples/random-walks-job.yaml'), 'utf8');
const slurmScript = readFileSync(join(root, 'docs/examples/random-walks-slurm.sh'), 'utf8');

/** What the manifest must be for each pod to walk a shard of its own: the fields of batch/v1 that it uses, and no others. */
const IndexedJob = z.strictObject({
  apiVersion: z.literal('batch/v1'),
  kind: z.literal('Job'),
  metadata: z.strictObject({ name: z.string().regex(/^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/) }),
  spec: z.strictObject({
    completionMode: z.literal('Indexed'),
    completions: z.int().min(2).max(100_000),
    parallelism: z.int().min(1),
    backoffLimit: z.int().min(0),
    template: z.strictObject({
      spec: z.strictObject({
        restartPolicy: z.enum(['Never', 'OnFailure']),
        containers: z.tuple([
          z.strictObject({
            name: z.string(),
            image: z.string().regex(/^node:\d+$/),
            // A value that is not a text is refused by Kubernetes.
            env: z.array(z.strictObject({ name: z.string(), value: z.string() })),
            command: z.tuple([z.literal('sh'), z.literal('-c'), z.string()]),
            resources: z.strictObject({
              requests: z.strictObject({ cpu: z.string(), memory: z.string() }),
            }),
            volumeMounts: z.tuple([
              z.strictObject({ name: z.string(), mountPath: z.string(), readOnly: z.literal(true) }),
            ]),
          }),
        ]),
        volumes: z.tuple([
          z.strictObject({ name: z.string(), configMap: z.strictObject({ name: z.string() }) }),
        ]),
      }),
    }),
  }),
});

const job = IndexedJob.parse(parse(manifest));
const { spec } = job.spec.template;
const [container] = spec.containers;

let archive: Promise<string> | undefined;

/** The command line as the manifest's comment packs it. */
async function packed(): Promise<string> {
  const [tar = ''] = manifest.match(/(?<=^# +)tar .*$/m) ?? [];
  expect(await start(['sh', '-c', tar], { cwd: built }).ended).toMatchObject({ status: 0 });
  const path = join(built, 'synod.tgz');
  // The archive must fit into a ConfigMap (1 MiB). Kubernetes' ValidateConfigMap counts the decoded bytes.
  expect(statSync(path).size).toBeLessThan(2 ** 20);
  return path;
}

/** Runs a shell command with `synod` on the path, and maps the pod's paths to local ones. */
async function shell(script: string, env: Record<string, string> = {}, input = '') {
  const folder = temporaryFolder();
  const path = synodOnPath(folder);
  const exported = Object.entries(env).map(([name, value]) => `export ${name}='${value}'; `);
  archive ??= packed();
  const here = script.replaceAll(/(?<= )\/tmp(?=[/ ])/g, folder).replace('/package/synod.tgz', await archive);
  return start(['sh', '-c', `${exported.join('')}${here}`], {
    cwd: folder,
    env: { PATH: path, NO_COLOR: '1' },
    input,
  }).ended;
}

describe('the manifest', () => {
  test('gives each pod its shard, and mounts the package that its command asks for', () => {
    const { completions, parallelism } = job.spec;
    const env = Object.fromEntries(container.env.map(({ name, value }) => [name, value]));
    expect(env['SHARDS']).toBe(String(completions));
    expect(parallelism).toBeLessThanOrEqual(completions);
    expect(Number(container.image.slice('node:'.length))).toBeGreaterThanOrEqual(20);
    const [volume] = spec.volumes;
    const [mount] = container.volumeMounts;
    expect(mount.name).toBe(volume.name);
    expect(container.command[2]).toContain(`${mount.mountPath}/synod.tgz `);
    expect(manifest).toContain(`kubectl create configmap ${volume.configMap.name} --from-file=synod.tgz\n`);
    expect(manifest).toContain(`job/${job.metadata.name}\n`);
    expect(manifest).toContain(`-l job-name=${job.metadata.name} `);
  });

  test('runs every shard, and the logs merge with the documented command', async () => {
    const env = Object.fromEntries(container.env.map(({ name, value }) => [name, value]));
    const logs: string[] = [];
    for (let index = 0; index < job.spec.completions; index++) {
      const ended = await shell(container.command[2], {
        ...env,
        WALKS: '16',
        JOB_COMPLETION_INDEX: String(index),
      });
      expect(ended).toMatchObject({ status: 0, stderr: '' });
      logs.push(`npm notice something on standard error\n${ended.stdout}`);
    }
    const filter = manifest.match(/\| (grep '[^']+')/)?.[1];
    const merged = await shell(`${filter} | synod merge - --json`, {}, logs.join(''));
    expect(merged).toMatchObject({ status: 3, stderr: '' });
    const report = SimulationReport.parse(JSON.parse(merged.stdout));
    expect(report).toMatchObject({
      verdict: 'incomplete',
      walked: 16,
      shards: { of: 8, done: [0, 1, 2, 3, 4, 5, 6, 7], missing: [] },
    });
  });

  test('has a command that fails when no report is produced', async () => {
    const { status, stdout, stderr } = await shell(container.command[2], {
      SHARDS: '8',
      WALKS: '24',
      SECONDS_AT_MOST: '60',
      JOB_COMPLETION_INDEX: '8',
    });
    expect({ status, stdout }).toEqual({ status: 1, stdout: '' });
    expect(stderr).toMatch(/^synod: --shard: "8\/8": expected/);
  });
});

test('the Slurm job array produces shard reports that can be merged', async () => {
  const [, wrapped = ''] = slurmScript.match(/--wrap '([^']+)'/) ?? [];
  const last = Number(slurmScript.match(/--array=0-(\d+)/)?.[1]);
  const few = wrapped.replace(/--walks \d+/, '--walks 48');
  const walked = (id: number) => shell(few, { SLURM_ARRAY_TASK_ID: String(id) });
  const ends = await Promise.all([walked(0), walked(last)]);
  for (const ended of ends) expect(ended).toMatchObject({ status: 0, stderr: '' });
  const merged = await shell('synod merge - --json', {}, ends.map(({ stdout }) => stdout).join(''));
  expect(JSON.parse(merged.stdout)).toMatchObject({
    walked: 6,
    shards: { of: last + 1, done: [0, last], missing: Array.from({ length: last - 1 }, (_, at) => at + 1) },
  });
});
