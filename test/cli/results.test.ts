/** Results in the forms that continuous integration reads: JUnit's, and Markdown. */

import { spawnSync } from 'node:child_process';
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import { renderJunitXml, type TestCase } from '../../src/report/junit.ts';
import { needsTool } from '../needs.ts';
import { PYTHON } from '../programs.ts';
import { refusal, synod, temporaryFile, temporaryFolder } from './run.ts';

const count = (text: string, pattern: RegExp) => [...text.matchAll(pattern)].length;

/** Runs a check with --junit, and returns the XML and the exit status. */
async function tested(...args: string[]): Promise<{ xml: string; status: number | null }> {
  const path = join(temporaryFolder(), 'junit.xml');
  const { status } = await synod('check', ...args, '--quiet', '--junit', path);
  return { xml: readFileSync(path, 'utf8'), status };
}

describe('--junit', () => {
  test('a check that holds has a test case per property, one for completion, and no failures', async () => {
    const { xml, status } = await tested('paxos', '--acceptors', '1', '--learners', '1');
    expect(status).toBe(0);
    expect(count(xml, /<testcase /g)).toBe(18);
    expect(xml).toContain('failures="0" errors="0" skipped="2"');
    expect(xml).toMatch(/<testcase classname="paxos" name="agreement" time="0.000"\/>/);
    expect(xml).toMatch(/name="explored to the end" time="\d+\.\d{3}"\/>/);
  });

  test('a violated property fails with its counterexample, and no other passes', async () => {
    const { xml, status } = await tested('paxos', '--mutant', 'own-value');
    expect(status).toBe(1);
    expect(xml).toMatch(
      /name="agreement" time="0.000"><failure message="violated: Only a single value is chosen\.">agreement is violated in 8 steps\./,
    );
    expect(xml).toContain('=&gt; (1.p1, v1) and (1.p2, v2) are both chosen</failure>');
    expect(xml).toMatch(/name="validity" time="0.000"><skipped message="undecided">/);
    expect(xml).toMatch(
      /name="explored to the end" .*><skipped message="the search stopped at the violation">/,
    );
    expect(count(xml, /<testcase [^>]*\/>/g)).toBe(0);
  });

  test('an incomplete check is an error, and no property passes', async () => {
    const { xml, status } = await tested('paxos', '--max-states', '100');
    expect(status).toBe(3);
    expect(xml).toMatch(/<error message="incomplete: stopped by the bound of 100 states">/);
    expect(count(xml, /<testcase [^>]*\/>/g)).toBe(0);
  });

  test('random walks without a violation are reported as incomplete', async () => {
    const { xml, status } = await tested('paxos', '--random-walks', '--walks', '20');
    expect(status).toBe(3);
    expect(xml).toContain('<error message="incomplete: random walks cover only some interleavings">');
  });

  test('refuses a file that cannot be written, before anything is explored', async () => {
    expect(refusal(await synod('check', '--junit', temporaryFolder()))).toMatch(/^cannot write .*: EISDIR /);
    expect(refusal(await synod('check', '--junit', join(import.meta.filename, 'a/junit.xml')))).toMatch(
      /cannot create the folder .*: ENOTDIR/,
    );
  });

  test('creates the folder of the file', async () => {
    const path = join(temporaryFolder(), 'build/reports/junit.xml');
    expect((await synod('check', 'consensus', '--junit', path)).status).toBe(0);
    expect(readFileSync(path, 'utf8')).toContain('<testsuite');
  });
});

/** Texts that need escaping in XML: markup, control characters, a lone surrogate and line breaks. */
const awkward = ['<a & "b">', 'tab\t, bell\u0007, \ud800 alone', 'é 😀 ]]>', 'line\nbreak'];

describe('JUnit output read by an XML parser', needsTool(PYTHON), () => {
  test('preserves every text, with control characters as JSON escapes', () => {
    const cases: TestCase[] = awkward.map((text) => ({
      className: text,
      name: text,
      problem: { kind: 'failure', message: text, lines: [text, text] },
    }));
    const script = `import sys, json, xml.etree.ElementTree as E
t = E.parse(sys.stdin.buffer).getroot()
print(json.dumps([[c.get("name"), c[0].get("message"), c[0].text] for c in t.iter("testcase")]))`;
    const { stdout, stderr } = spawnSync(PYTHON, ['-c', script], {
      input: renderJunitXml('a & b', 1, cases),
      encoding: 'utf8',
    });
    expect(stderr).toBe('');
    const escaped = awkward.map((text) => JSON.stringify(text).slice(1, -1).replaceAll('\\"', '"'));
    expect(JSON.parse(stdout)).toEqual(escaped.map((text) => [text, text, `${text}\n${text}`]));
  });
});

describe('--markdown', () => {
  test('appends the verdict, the properties, the diagram and the printed output to the file', async () => {
    const path = temporaryFile('summary.md', '# Before\n');
    const { stdout } = await synod('check', 'paxos', '--mutant', 'own-value', '--markdown', path);
    await synod('check', 'paxos', '--acceptors', '1', '--quiet', '--markdown', path);
    const text = readFileSync(path, 'utf8');
    expect(text).toMatch(/^# Before\n### ❌ violated: paxos with the mutant own-value acceptors 1, /);
    expect(text).toContain('| ❌ | agreement | Only a single value is chosen. |\n');
    expect(text).toContain('```mermaid\nsequenceDiagram\n');
    expect(text).toContain(`\`\`\`text\n${stdout}\`\`\`\n`);
    expect(text).toMatch(/\n### ✅ holds: paxos acceptors 1, /);
  });

  test('keeps a GitHub step summary below its size limit across several long checks', async () => {
    const system = temporaryFile(
      'notes.mjs',
      `const writer = { name: 'w', role: 'writer', initial: { pages: [] }, internal: () => [{ type: 'write' }],
        transition: ({ pages }) => ({ rule: 'write', state: { pages: [...pages, 'é'.repeat(200)] }, send: [] }) };
      const pages = { name: 'pages', of: ['w'], view: ({ state }) => state.pages.length, combine: ([n]) => n };
      export default { name: 'notes', covers: ['one writer'], actors: [writer], coverageGoals: [], rules: ['write'], describe: () => 'a page is written',
        show: (value) => JSON.stringify(value).slice(0, 2000),
        properties: [{ name: 'short', kind: 'requirement', statement: 'Fewer than 100 pages.',
          clauses: [{ facts: [pages], check: (n) => (n >= 100 ? n + ' pages' : undefined) }] }] };`,
    );
    const path = temporaryFile('step.md', '');
    const sizes: number[] = [];
    for (let check = 0; check < 4; check++) {
      vi.stubEnv('GITHUB_STEP_SUMMARY', path);
      await synod('check', system, '--quiet', '--markdown', path);
      sizes.push(statSync(path).size);
    }
    expect(sizes[0]).toBeGreaterThan(500_000);
    expect(sizes[3]).toBeLessThanOrEqual(2 ** 20);
    const text = readFileSync(path, 'utf8');
    expect(text.match(/^### ❌ violated: notes/gm)).toHaveLength(4);
    expect(text).toMatch(/^\.\.\. \d+ more lines omitted to fit GitHub's size limit\n```$/m);
  });
});
