// node count-tests.mjs REPORT: reads a JSON report of vitest, and prints the numbers of passed, failed and skipped
// tests. Standard error gets each failure and the reasons of the skips. The exit status is 1 if a test has failed.
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { relative } from 'node:path';

/** Debian has neither Go 1.25 nor actionlint, so a machine that has only apt cannot get them. */
const hasOnlyApt = !process.env.GITHUB_ACTIONS && spawnSync('micromamba', ['--version']).error;

/** A test that is skipped for any other reason counts as failed. test/needs.ts records the reasons. */
const ALLOWED_SKIPS = [
  'SYNOD_SHARED does not name the public data',
  'this user cannot mount a file system',
  'a tool is missing (spark-submit)',
  ...(hasOnlyApt ? ['a tool is missing (go 1.25)', 'a tool is missing (actionlint)'] : []),
];
const UNEXPLAINED = 'without an option from test/needs.ts, or because of `.only` or a failed hook';

const { testResults } = JSON.parse(readFileSync(process.argv[2], 'utf8'));
const counts = { passed: 0, failed: 0, skipped: 0 };
const skipsByReason = new Map();

function countFailure(file, text) {
  counts.failed += 1;
  console.error(`failed: ${relative('.', file)}: ${text.split('\n')[0]}`);
}

for (const { name: file, message, assertionResults } of testResults) {
  // A file has a message if it does not load, has no tests, or has a hook that fails.
  if (message) countFailure(file, message);
  for (const { status, fullName, failureMessages, meta } of assertionResults) {
    const { skipReason } = meta;
    if (status === 'passed') counts.passed += 1;
    else if (status === 'failed') countFailure(file, `${fullName}: ${failureMessages.join()}`);
    else if (ALLOWED_SKIPS.includes(skipReason)) {
      counts.skipped += 1;
      skipsByReason.set(skipReason, (skipsByReason.get(skipReason) ?? 0) + 1);
    } else countFailure(file, `${fullName}: skipped, ${skipReason ? `because ${skipReason}` : UNEXPLAINED}`);
  }
}
for (const [reason, count] of skipsByReason) console.error(`skipped: ${reason}: ${count}`);
console.log(counts.passed, counts.failed, counts.skipped);
process.exitCode = counts.failed === 0 ? 0 : 1;
