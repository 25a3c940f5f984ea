/** Typical mistakes in a system that is written with `protocol`: the compiler says in a line or two what is wrong. */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root, temporaryFolder } from '../../cli/run.ts';

const PREAMBLE = `import { protocol } from '${root}model-check/index.ts';
type Message = { type: 'acquire'; lease: number } | { type: 'granted'; until: number } | { type: 'release' };
const { action, actor, always, sometimes, system } = protocol<Message>();
type Client = { at: 'idle' | 'waiting'; until: number };
const state: Client = { at: 'idle', until: 0 };
const a = actor('a', { state });
`;

const mistakes = [
  [
    'actor("a", { state, steps: { go(self) { self.att = "waiting"; } } })',
    "Property 'att' does not exist on type 'Client'.",
  ],
  ['actor<Client>("a", { state: { at: "idle", untill: 0 } })', "Did you mean to write 'until'?"],
  ['actor("a", { state, steps: { go(self) { self.at = "wating"; } } })', `Did you mean '"waiting"'?`],
  ['actor("a", { state, receive: { grantd() {} } })', "Did you mean to write 'granted'?"],
  [
    'actor("a", { state, steps: { go(_, send) { send("b", { type: "aquire", lease: 3 }); } } })',
    `Did you mean '"acquire"'?`,
  ],
  [
    'actor("a", { state, steps: { go(_, send) { send("b", { type: "acquire" }); } } })',
    "Property 'lease' is missing",
  ],
  [
    'actor("a", { state, steps: { go(_, send) { send({ type: "release" }); } } })',
    'Expected 2 arguments, but got 1.',
  ],
  [
    'actor("a", { state, receive: { granted(self, message) { self.until = message.lease; } } })',
    "Property 'lease' does not exist",
  ],
  ['action("go", [a], (client) => { client.att = "idle"; })', "Property 'att' does not exist"],
  [
    'actor("a", { state, gather: { granted: { from: [["b"]], handle(self, [m]) { self.until = m.lease; } } } })',
    "Property 'lease' does not exist",
  ],
  [
    'always("idle", [a], (client) => client.att === "idle")',
    "Property 'att' does not exist on type 'Client'.",
  ],
  ['sometimes("done", [a], (client) => client.at === "done")', 'This comparison appears to be unintentional'],
  [
    'always("idle", [a], (client) => { client.at === "idle"; })',
    "Type 'void' is not assignable to type 'string | boolean'.",
  ],
  ['system("a", { actors: [a], propertys: [] })', "Did you mean to write 'properties'?"],
] as const;

test('each mistake gives a compiler error of at most two lines that names the mistake', () => {
  const file = join(temporaryFolder(), 'mistakes.ts');
  writeFileSync(
    file,
    `${PREAMBLE}${mistakes.map(([line], at) => `export const m${at} = ${line};\n`).join('')}`,
  );
  const options = [
    '--noEmit',
    '--strict',
    '--target',
    'es2023',
    '--module',
    'nodenext',
    '--skipLibCheck',
    '--ignoreConfig',
  ];
  const { stdout } = spawnSync(
    process.execPath,
    [`${root}node_modules/typescript-native/bin/tsc`, ...[...options, '--allowImportingTsExtensions', file]],
    { cwd: root, encoding: 'utf8' },
  );
  const errors = stdout.split(/\n(?=\S)/).filter((error) => error.includes('mistakes.ts'));
  const first = PREAMBLE.split('\n').length;
  expect(errors).toHaveLength(mistakes.length);
  for (const [at, [line, said]] of mistakes.entries()) {
    const error = errors.find((each) => each.includes(`mistakes.ts(${first + at},`)) ?? '';
    expect(error, line).toContain(said);
    expect(error.trimEnd().split('\n').length, line).toBeLessThanOrEqual(2);
  }
});
