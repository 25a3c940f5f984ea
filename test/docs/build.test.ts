/** What builds the site: code that is taken from the sources, and links that serve the checkout and the site alike. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import MarkdownIt from 'markdown-it';
import type { MarkdownRenderer } from 'vitepress';
import { describe, expect, test } from 'vitest';
import { galleryText } from '../../docs/.vitepress/build/gallery.ts';
import { extend, slug } from '../../docs/.vitepress/build/markdown.ts';
import { linkOnSite } from '../../docs/.vitepress/build/paths.ts';
import { sourceFiles } from '../../docs/.vitepress/build/sources.ts';
import { type Experiment, experiments } from '../../docs/.vitepress/site/experiments.ts';
import { configurationOf, fieldsOf } from '../../docs/.vitepress/site/fields.ts';
import { systemOf } from '../../docs/.vitepress/site/question.ts';
import { excerpt } from '../../scripts/pages/excerpt.ts';
import { replaceParts } from '../../scripts/pages/parts.ts';
import { logMutants } from '../../spec/multi-paxos/mutants/index.ts';
import { mutants } from '../../spec/mutants/index.ts';
import { raftMutants } from '../../spec/raft/mutants/index.ts';
import { formatCheckCommand } from '../../src/runs/check-spec.ts';
import { findSystem, systems } from '../../src/systems/registry.ts';
import { root } from '../cli/run.ts';
import { imitateBackslashes } from '../windows.ts';
import { documents } from './documents.ts';

describe('a source excerpt', () => {
  test('matches the source file, including the doc comment', () => {
    const text = excerpt('spec/acceptor.ts', ['phase1b', 'AcceptorRule']);
    const source = readFileSync(join(root, 'spec/acceptor.ts'), 'utf8');
    const [rule = '', type] = text.split(/\n\n(?=export type)/);
    expect(source).toContain(rule);
    expect(rule).toMatch(/^\/\*\*\n \* Phase 1b .*\};$/s);
    expect(type).toBe('export type AcceptorRule = Rule<AcceptorContext, AcceptorState, Receive>;');
  });

  test('throws if the declaration or the file is missing', () => {
    expect(() => excerpt('spec/acceptor.ts', ['phase3'])).toThrow('spec/acceptor.ts declares no phase3');
    expect(() => excerpt('spec/nothing.ts', ['phase1b'])).toThrow(/ENOENT/);
  });
});

describe('links', () => {
  test('to documents and source files are rewritten to their pages on the site', () => {
    const link = (to: string) => linkOnSite('docs/long-runs.md', to);
    expect(link('long-runs.md#random-walks')).toBe('/long-runs.md#random-walks');
    expect(link('../spec/README.md')).toBe('/spec/index.md');
    expect(link('../spec/mutants/')).toBe('/spec/mutants/index.md');
    expect(link('../spec/acceptor.ts')).toBe('/source.md#path=spec/acceptor.ts');
    expect(link('schemas/')).toBe('/source.md#path=docs/schemas');
    expect(link('../test/budget.ts')).toBeUndefined();
    expect(link('../README.md')).toBe('/about.md');
    for (const same of ['#below', 'https://example.org/a.md', '/reading/index.md', 'mailto:a@example.org']) {
      expect(link(same)).toBe(same);
    }
    expect(() => link('nowhere.md')).toThrow('docs/long-runs.md: the link nowhere.md leads nowhere');
  });

  test('of a page in a folder are resolved if paths have backslashes', () => {
    const markdown = new MarkdownIt();
    extend(markdown as unknown as MarkdownRenderer);
    const path = join(root, 'docs/api.md');
    imitateBackslashes();
    expect(markdown.render('[Install](install.md)', { path })).toContain('href="/install.md"');
  });

  test('to headings use the same anchors as GitHub', () => {
    expect(slug('Section 2.2, read in three ways')).toBe('section-22-read-in-three-ways');
  });

  test('to sources lead to files that the source viewer has', () => {
    const files = sourceFiles();
    expect(files).toContain('spec/acceptor.ts');
    expect(files.filter((file) => file.endsWith('.md'))).toEqual([]);
    const linked = documents().flatMap((document) =>
      [
        ...readFileSync(join(root, document), 'utf8').matchAll(
          /\]\((?!https?:)([^)#\s]+\.(?:ts|cc?|h|pml|py|tla|cfg))\)/g,
        ),
      ].map(([, link]) => linkOnSite(document, link as string)),
    );
    expect(linked.length).toBeGreaterThan(20);
    expect(
      linked.filter((link) => link && !files.some((file) => link === `/source.md#path=${file}`)),
    ).toEqual([]);
  });
});

describe('the tutorial pages', () => {
  const pages = documents().filter((path) => path.startsWith('docs/reading/'));

  test('contain no hard-coded counts of states or steps', () => {
    expect(pages).toContain('docs/reading/index.md');
    for (const page of pages) {
      const prose = replaceParts(readFileSync(join(root, page), 'utf8'), () => '')
        .replace(/^```[\s\S]*?^```$/gm, '')
        .replace(/<[^>]*>|`[^`]*`|\([^)]*\d{4}[^)]*\)|\]\([^)]*\)/g, '');
      const typed = [
        ...prose.matchAll(/\b\d+(?:,\d{3})*\s+(?:distinct |different )?(?:states|steps|transitions|ways)\b/g),
      ];
      expect({ page, typed: typed.map(([text]) => text) }).toEqual({ page, typed: [] });
    }
  });

  test('translate each experiment to a synod check command', () => {
    for (const { whole, broken } of Object.values<Experiment>(experiments)) {
      for (const question of [whole, broken]) {
        if (question)
          expect(formatCheckCommand(question)).toMatch(/^synod check [\w/.-]+( --[\w-]+( [\w,.-]+)?)*$/);
      }
    }
    expect(
      formatCheckCommand({
        system: 'paxos',
        configuration: { ballots: [1, 2], nacks: true },
        mutant: 'own-value',
        properties: ['P2c'],
      }),
    ).toBe('synod check paxos --ballots 1,2 --nacks --mutant own-value --property P2c');
    expect(formatCheckCommand({ system: 'paxos', configuration: { quorums: { phase1: [['a1']] } } })).toBe(
      `synod check paxos --quorums <(echo '{"phase1":[["a1"]]}')`,
    );
  });
});

describe('the configuration form', () => {
  test.each(systems.map(({ name }) => name))(
    'of %s has a field for each setting except the quorums',
    (name) => {
      const shape = Object.keys(findSystem(name, String).configuration.shape);
      const fields = fieldsOf(name, '');
      expect(fields.map((field) => field.name)).toEqual(
        shape.filter((field) => field !== 'quorums' && field !== 'allowDisjointQuorums'),
      );
      const untouched = Object.fromEntries(fields.map((field) => [field.name, field.standard]));
      expect(configurationOf(fields, untouched)).toEqual({});
    },
  );

  test('returns only the changed fields and passes invalid values on for validation', () => {
    const log = fieldsOf('multi-paxos', '');
    const said = configurationOf(log, {
      replicas: '2',
      ballots: '2, 1',
      clients: 'w,r',
      reads: 'log',
      snapshots: true,
      slots: 'many',
      commands: '',
      window: '',
      crashes: '0',
    });
    expect(said).toEqual({
      replicas: 2,
      ballots: [2, 1],
      clients: 'w,r',
      reads: 'log',
      snapshots: true,
      slots: 'many',
      commands: '',
    });
    expect(log.find(({ name }) => name === 'reads')).toEqual({
      name: 'reads',
      description: expect.stringContaining('read'),
      kind: 'choice',
      options: ['index', 'log'],
      standard: 'index',
    });
    const ofMutant = fieldsOf('multi-paxos', 'read-nonce-reused');
    expect(ofMutant.find(({ name }) => name === 'clients')?.standard).toBe('w,rr');
    expect(fieldsOf('docs/reading/duel.ts', '')).toEqual([]);
  });
});

test('the gallery lists every mutant of Paxos, Multi-Paxos and Raft with a control to try it', () => {
  const text = galleryText();
  for (const { name } of mutants) {
    expect(text).toContain(`### ${name}\n`);
    expect(text).toContain(`<TryMutant system="paxos" name="${name}" />`);
    expect(systemOf({ system: 'paxos', mutant: name }).configuration).toBeDefined();
  }
  for (const { name } of logMutants)
    expect(text).toContain(`<TryMutant system="multi-paxos" name="${name}" />`);
  for (const { name } of raftMutants) expect(text).toContain(`<TryMutant system="raft" name="${name}" />`);
});
