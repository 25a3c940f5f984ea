import { spawnSync } from 'node:child_process';
import { check, mutants, mutated } from 'synod';

const mutant = mutants.find(({ name }) => name === 'own-value');
if (!mutant) throw new Error('unknown mutant');
const configuration = { acceptors: 1, proposers: 2 };
const report = await check(mutated(configuration, mutant), { configuration, mutant: mutant.name });

const input = JSON.stringify(report);
const { stdout } = spawnSync('npx synod replay - --json', { shell: true, input, encoding: 'utf8' });
const { replayed, violated } = JSON.parse(stdout);
console.log(`${violated} is violated again after ${replayed} steps`);
