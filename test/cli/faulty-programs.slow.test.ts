import { expect, test } from 'vitest';
import { synod, temporaryFile } from './run.ts';

/** Returns the command of a stateless program that answers each step by calling a function, given as source. */
function createProgram(step: string): string {
  const source = `import { createInterface } from 'node:readline';
    for await (const line of createInterface({ input: process.stdin })) {
      const { id, type, state, event } = JSON.parse(line);
      let response = { state: {} };
      if (type === 'hello') response = { protocol: 1, kind: 'stateless' };
      if (type === 'step') response = (${step})(state, event.message);
      console.log(JSON.stringify({ id, ...response }));
    }`;
  return `node '${temporaryFile('program.mjs', source)}'`;
}

test('a program that keeps the time in its state gets a hint at the clock', async () => {
  const acceptor = createProgram(`({ promised, accepted = null }, { type, ballot, value }) => {
    const order = promised ? ballot.round - promised.round || ballot.proposer.localeCompare(promised.proposer) : 1;
    const send = [];
    if (order >= 0) promised = ballot;
    if (type === 'prepare' && order > 0) send.push({ type: 'promise', ballot, accepted });
    if (type === 'accept' && order >= 0) {
      accepted = { ballot, value };
      send.push({ type: 'accepted', ballot, value });
    }
    return { state: { promised, accepted, lastHeard: String(process.hrtime.bigint()) }, send };
  }`);
  const { status, stdout } = await synod('check', 'paxos', '--acceptor', acceptor, '--quick');
  expect(stdout).toContain('without a clock or a counter');
  expect(status).toBe(3);
});

test('the step in which the program of a design exits is not shown as ignored', async () => {
  const design = temporaryFile(
    'exits.mjs',
    `import { program, protocol } from 'synod';
    const { actor, always, system } = protocol();
    const sender = actor('sender', {
      state: { sent: 0 },
      steps: {
        ping(self, send) {
          self.sent = 1;
          send('worker', { type: 'ping' });
        },
      },
    });
    const worker = program({ name: 'worker', role: 'worker', command: ${JSON.stringify(createProgram('() => process.exit(7)'))} });
    const once = always('once', [sender], ({ sent }) => sent < 2);
    export default system('exits', { actors: [sender, worker], properties: [once] });`,
  );
  const { status, stdout } = await synod('check', design);
  expect(stdout).toMatch(/2 {2}worker .*\(gives no valid response\)/);
  expect(stdout).not.toContain('(ignored)');
  expect(status).toBe(1);
});
