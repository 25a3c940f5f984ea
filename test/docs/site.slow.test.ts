/** The site, in a real browser: what it shows is what the command line says, and it keeps working by itself. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { experiments } from '../../docs/.vitepress/site/experiments.ts';
import {
  findDeclarationLine,
  findSection,
  type Source,
  sourceDataPath,
} from '../../docs/.vitepress/site/source.ts';
import { needsTool } from '../needs.ts';
import { testAddresses } from './site/addresses.ts';
import { testChecks } from './site/checks.ts';
import { testExplanations } from './site/explanations.ts';
import { testExplorer } from './site/explorer.ts';
import { testFastPaxosQuorums } from './site/fast-paxos.ts';
import { testFigures } from './site/figures.ts';
import { testFirstSight } from './site/first-sight.ts';
import { testPages } from './site/pages.ts';
import { PAGES, unfoldBox } from './site/reading.ts';
import { testRuleEditor } from './site/rule-editor.ts';
import {
  builtSite,
  chromiumHere,
  compressedSize,
  deadLinksOf,
  filesOf,
  type OpenSite,
  openSite,
  visit,
} from './site.ts';

/** Maximum compressed size in bytes. */
const LIMIT = 6_000_000;

let site = '';
beforeAll(async () => {
  site = await builtSite();
});

describe('the files of the built site', () => {
  test('take less than 6 MB compressed', () => {
    const size = compressedSize(site);
    expect(size).toBeGreaterThan(100_000);
    expect(size).toBeLessThan(LIMIT);
  });

  test('link only to pages and headings that exist', () => {
    const pages = filesOf(site).filter((path) => path.endsWith('.html'));
    expect(pages.length).toBeGreaterThan(PAGES.length);
    const files = new Set(filesOf(site));
    const dead = pages.flatMap((page) => deadLinksOf(site, page, files).map((link) => `${page}: ${link}`));
    expect(dead).toEqual([]);
  });

  test('link only to declarations that the source viewer finds', () => {
    const read = (path: string) => readFileSync(join(site, path), 'utf8');
    const links = filesOf(site)
      .filter((path) => path.endsWith('.html'))
      .flatMap((page) => [...read(page).matchAll(/#path=([^"&]+)&amp;at=([^"]+)"/g)]);
    expect(links.length).toBeGreaterThan(50);
    const lost = links.filter(([, path = '', name = '']) => {
      const source: Source = JSON.parse(read(sourceDataPath(path)));
      return 'sections' in source
        ? !findSection(source, name)
        : !('text' in source) || findDeclarationLine(source.text, name) === -1;
    });
    expect(lost.map(([link]) => link)).toEqual([]);
  });

  test('have a unique description on each page', () => {
    const descriptions = filesOf(site)
      .filter((path) => path.endsWith('.html'))
      .map(
        (page) => readFileSync(join(site, page), 'utf8').match(/name="description" content="([^"]+)">/)?.[1],
      );
    expect(descriptions.filter((text, at) => !text || descriptions.indexOf(text) < at)).toEqual([]);
  });

  test('give the page on Paxos its title and a preview image', () => {
    const page = readFileSync(join(site, 'reading/index.html'), 'utf8');
    expect(page).toMatch(/<meta property="og:title" content="Paxos/);
    const [, image = ''] = /<meta property="og:image" content="([^"]+)"/.exec(page) ?? [];
    expect(readFileSync(join(site, image)).toString('latin1', 1, 4)).toBe('PNG');
  });

  test('include the references and the tables of the galleries', () => {
    const read = (page: string) => readFileSync(join(site, page), 'utf8');
    expect(read('api/synod/node.html')).toContain('id="startnode"');
    expect(read('cli.html')).toContain('--max-states');
    expect(read('spec/raft/mutants/index.html')).toContain('--mutant vote-not-durable');
  });

  test('include every experiment in the tutorial', () => {
    const text = PAGES.map((page) => readFileSync(join(site, page), 'utf8')).join('');
    const missing = Object.keys(experiments).filter((name) => !text.includes(`data-experiment="${name}"`));
    expect(missing).toEqual([]);
  });
});

const executable = chromiumHere();

describe('in Chromium', needsTool('chromium', executable !== undefined), () => {
  /** Open from the first test on. */
  const open = {} as OpenSite;
  beforeAll(async () => {
    Object.assign(open, await openSite(site, executable as string));
  });
  afterAll(async () => await open.close?.());

  // One build and one browser serve all of them.
  testPages(open);
  testChecks(open);
  testExplorer(open);
  testAddresses(open);
  testExplanations(open);
  testFastPaxosQuorums(open);
  testFirstSight(open);
  testFigures(open);
  testRuleEditor(open);

  test('the source viewer lists a folder, highlights a file, and refuses a path outside the sources', async () => {
    const { page, context, complaints } = await open.page();
    await visit(page, `${open.url}/source.html#path=spec`);
    await page.getByRole('link', { name: 'spec/role.ts' }).click();
    expect(await page.locator('.shiki').textContent()).toBe(readFileSync('spec/role.ts', 'utf8'));
    await page.evaluate('location.hash = "path=../hashmap"');
    await page.getByRole('alert').getByText('does not include').waitFor();
    expect(complaints).toEqual([]);
    await context.close();
  });

  test("an annotated rule has the paper's sentence beside it, or above it on a phone, and links to its mistakes", async () => {
    const { page, context, complaints } = await open.page({ viewport: { width: 1600, height: 900 } });
    await visit(page, `${open.url}/source.html#path=spec/acceptor.ts`);
    const rule = page.locator('section', { hasText: 'const phase2b' });
    const findBoxes = async () => ({
      code: (await rule.locator('.shiki:visible').boundingBox())!,
      sentence: (await rule.locator('q', { hasText: 'receives an accept request' }).boundingBox())!,
    });
    const wide = await findBoxes();
    expect(await page.locator('h1:visible').allInnerTexts()).toEqual(['The acceptor']);
    expect(await page.locator('.annotated section').first().innerText()).toContain('const phase1b');
    expect(wide.sentence.x + wide.sentence.width).toBeLessThan(wide.code.x);
    expect(await page.locator('.VPSidebar .is-active').innerText()).toBe('The acceptor');
    expect((await rule.innerText()).match(/Phase 2b/g)).toHaveLength(1);
    expect(await rule.getByRole('link', { name: 'mutants/README.md' }).getAttribute('href')).toBe(
      'spec/mutants/index.html',
    );
    await page.setViewportSize({ width: 390, height: 800 });
    const narrow = await findBoxes();
    expect(narrow.sentence.y + narrow.sentence.height).toBeLessThan(narrow.code.y);
    expect(await rule.locator('pre:visible').evaluate((pre) => pre.scrollWidth - pre.clientWidth)).toBe(0);
    expect(await rule.getByText('accepts-lower').getAttribute('href')).toMatch(
      /\/gallery\.html#accepts-lower$/,
    );
    await page.getByRole('link', { name: 'Next: The proposer' }).click();
    await page.getByText('A proposer selects a proposal number').waitFor();
    expect(complaints).toEqual([]);
    await context.close();
  });

  test('the top menu leads to the annotated files, whose outline links to each rule', async () => {
    const { page, context, complaints } = await open.page({ viewport: { width: 1280, height: 800 } });
    await visit(page, `${open.url}/install.html`);
    await page.locator('.VPNavBarMenu').getByRole('link', { name: 'Specification' }).click();
    const replica = page.locator('.VPSidebar').getByRole('link', { name: 'The replica', exact: true });
    await replica.waitFor();
    expect(await page.locator('.VPNavBarMenuLink.active').allInnerTexts()).toEqual(['Specification']);
    await replica.click();
    expect(await page.locator('.proof').innerText()).toMatch(/^Proved safe/);
    await page.getByRole('navigation', { name: 'Outline' }).getByText('learn', { exact: true }).click();
    const heading = page.getByRole('heading', { name: 'learn', exact: true });
    const isNearTop = async () => Math.abs((await heading.boundingBox())!.y - 150) < 100;
    await expect.poll(isNearTop, { timeout: 30_000 }).toBe(true);
    const address = page.url();
    await page.goto('about:blank');
    await visit(page, address);
    await expect.poll(isNearTop, { timeout: 30_000 }).toBe(true);
    expect(await page.locator('section', { has: heading }).textContent()).toContain('believes-one');
    expect(complaints).toEqual([]);
    await context.close();
  });

  test('the first screen plays by itself, and each switch sells the seat twice', async () => {
    const { page, context, complaints } = await open.page();
    await visit(page, `${open.url}/index.html`);
    const front = page.locator('.front');
    const fact = () => front.locator('.live .fact').innerText();
    await front.getByRole('button', { name: 'Pause' }).click();
    for (const [name, owner] of Object.entries({ 'Servers keep': 'Bo', 'A latecomer': 'Ann' })) {
      await front.getByRole('switch', { name }).uncheck();
      expect(await fact()).toBe('Sold twice: to Ann and Bo');
      await front.getByRole('button', { name: 'Next' }).click();
      expect(await front.getByRole('switch', { name }).isChecked()).toBe(true);
      expect(await fact()).toBe(`${owner} has the seat`);
    }
    expect(complaints).toEqual([]);
    await context.close();
  });

  test('without JavaScript the first screen shows a static picture of the seat sold twice', async () => {
    const { page, context } = await open.page({ javaScriptEnabled: false });
    await page.goto(`${open.url}/index.html`);
    expect(await page.locator('.fact:visible').innerText()).toBe('Sold twice: to Ann and Bo');
    await context.close();
  });

  test('a search for a word finds the page on that topic', async () => {
    const { page, context, complaints } = await open.page();
    await visit(page, `${open.url}/explorer.html`);
    await page.getByRole('button', { name: 'Search' }).click();
    const results = page.locator('.VPLocalSearchBox .result');
    for (const [word, title] of Object.entries({
      livelock: 'Why a leader?',
      liveness: 'Liveness and fairness',
      deadlock: 'Why a leader?',
      Byzantine: 'The argument of the paper',
      membership: 'Change the membership',
    })) {
      // The results of the previous word must not count.
      await page.getByRole('searchbox').clear();
      await results.first().waitFor({ state: 'detached' });
      await page.getByRole('searchbox').fill(word);
      await results.filter({ hasText: title }).first().waitFor();
    }
    expect(complaints).toEqual([]);
    await context.close();
  });

  test('a page that is open keeps working without a network', async () => {
    const { page, context, complaints } = await open.page();
    await visit(page, `${open.url}/reading/index.html`, { waitUntil: 'networkidle' });
    const box = await unfoldBox(page, 'paxos');
    const check = async () => {
      await box.locator('button.primary').click();
      await box.locator('[data-state="done"]').waitFor();
      return await box.locator('.same').count();
    };
    expect(await check()).toBe(1);
    await context.setOffline(true);
    expect(await check()).toBe(1);
    expect(complaints).toEqual([]);
    await context.close();
  });

  test('the first tutorial page loads less than 500 kB and no worker', async () => {
    const { page, context } = await open.page();
    const asked: string[] = [];
    page.on('request', (request) => void asked.push(new URL(request.url()).pathname));
    await visit(page, `${open.url}/reading/index.html`, { waitUntil: 'networkidle' });
    const bytes = asked.reduce((sum, path) => sum + gzipSync(readFileSync(join(site, path))).length, 0);
    expect(asked.filter((path) => path.includes('worker'))).toEqual([]);
    expect(bytes).toBeLessThan(500_000);
    await context.close();
  });
});
