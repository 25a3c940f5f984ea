/** A wrapper must not hide what a Raft server fails to write to its disk. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root, synod, temporaryFile } from '../../cli/run.ts';
import { needsTool } from '../../needs.ts';

const python = needsTool('python3');

async function check(source: string, options: string) {
  const file = temporaryFile('server.py', `import raft, synod\n${source}`);
  const server = `PYTHONPATH='${join(root, 'examples/python')}' python3 -B '${file}'`;
  const { status, stdout } = await synod(
    'check',
    'raft',
    '--server',
    server,
    '--strict',
    ...options.split(' '),
  );
  return [status, stdout];
}

test(
  'the Python helper saves a copy, so a log that is changed in place and never saved is lost',
  python,
  async () => {
    const source = `
class Server:
    def __init__(self, me, disk):
        self.me, self.disk, self.sent = me, disk, []
        self.now = raft.follower(disk.get("term", 0), disk.get("vote"), disk.setdefault("log", []), 0)

    def apply(self, **event):
        term = self.now["term"]
        self.now, self.sent = raft.step(self.me, self.now, event)
        self.disk.update(term=self.now["term"], vote=self.now["vote"])
        if term != self.now["term"]:
            self.disk["log"] = self.now["log"]

    time_out = lambda self: self.apply(type="time-out")
    command = lambda self, command: self.apply(type="command", command=command)
    receive = lambda self, message: self.apply(type="receive", message=message)
    state = lambda self: self.now
    stop = lambda self: None

synod.raft_server(Server)`;
    expect(await check(source, '--campaigns 1,0,0 --entries 1 --crashes 1')).toEqual([
      1,
      expect.stringContaining('majority-keeps is violated'),
    ]);
  },
);

test.for([
  ['lambda server: server', 3, 'ignored-restart'],
  ['raft.restart', 0, 'holds'],
] as const)('a server whose restart is %s exits with %i', python, async ([restart, status, text]) => {
  const source = `synod.stateless(raft.initial, raft.step, restart=${restart})`;
  expect(await check(source, '--campaigns 1,0,0 --entries 1 --crashes 1')).toEqual([
    status,
    expect.stringContaining(text),
  ]);
});
