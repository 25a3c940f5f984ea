/**
 * `node --import ./register.mjs test/bench/upgrade.ts MAIN FILE`: a cluster of another version, whose program is MAIN (the `main.js` of a build), is upgraded to this one node by node while clients
 * ask it, and goes back again, as often as `--rounds N` says. Writes what the clients were answered, and at last found through every node, to a file for `synod history check`.
 */
import { writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { place } from '../store/node/machine.ts';
import { FROM_SOURCES, Processes } from '../store/node/processes.ts';
import { Recording } from '../store/node/recording.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { rounds: { type: 'string', default: '3' }, seed: { type: 'string', default: '1' } },
});
const [other, file] = positionals;
if (other === undefined || file === undefined)
  throw new Error('expected the program of another version, and a file for the history');
const NODES = [0, 1, 2];
const versions = { other: [other], this: ['src/cli/main.ts'] };

// A short log, so that who comes back takes over a snapshot.
const where = await place(NODES.length, { settings: { keptSlots: 20 } });
const processes = new Processes(where, FROM_SOURCES);
const addresses = Object.values(where.configs[0]?.nodes ?? {}).map(({ client }) => client);
const recording = new Recording(addresses, Number(values.seed));
let replaced = 0;
try {
  for (const at of NODES) processes.start(at, true, versions.other);
  await processes.agreed();
  recording.begin(6);
  for (let round = 0; round < Number(values.rounds); round++)
    for (const version of [versions.this, versions.other])
      for (const at of NODES) {
        await sleep(500);
        processes.signal(at, 'SIGTERM');
        if ((await processes.ended(at)) !== 0) throw new Error(`n${at + 1}: ${processes.toldBy(at)}`);
        processes.start(at, false, version);
        await processes.agreed();
        replaced++;
      }
  await recording.end();
  await recording.readAll();
} finally {
  processes.killAll();
  where.remove();
  writeFileSync(file, recording.history.map((line) => `${JSON.stringify(line)}\n`).join(''));
}
const count = (type: string) => recording.history.filter((line) => line.type === type).length;
process.stdout.write(
  `${replaced} times a node was replaced by one of the other version. Clients asked ${count('invoke')} times, were answered ${count('return')} times, refused ${count('fail')}, and ${count('unknown')} times do not know.\n`,
);
process.exit();
