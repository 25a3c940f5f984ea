// node longest-files.mjs REPORT...: reads JSON reports of vitest, and prints the twenty files that took longest.
import { readFileSync } from 'node:fs';
import { relative } from 'node:path';

const files = process.argv
  .slice(2)
  .flatMap((report) => JSON.parse(readFileSync(report, 'utf8')).testResults)
  .map(({ name, startTime, endTime }) => ({
    name: relative('.', name),
    seconds: (endTime - startTime) / 1000,
  }))
  .sort((a, b) => b.seconds - a.seconds);
const totalSeconds = files.reduce((sum, { seconds }) => sum + seconds, 0);
console.log(`The longest of ${files.length} test files, which took ${totalSeconds.toFixed(0)} s together:`);
for (const { name, seconds } of files.slice(0, 20))
  console.log(`${seconds.toFixed(0).padStart(6)} s  ${name}`);
