/**
 * The sections of the manual. Each has its own sidebar, whose labels are the titles of its pages. `npm run pages`
 * writes the same list into docs/README.md.
 */
import { readFileSync } from 'node:fs';
import { pageOf, root } from './paths.ts';
import { listAnnotatedFiles } from './sources.ts';

/** The headings of one sidebar, each with its pages as paths in the checkout. */
type Section = Readonly<Record<string, readonly string[]>>;

interface SidebarGroup {
  text: string;
  items: { text: string; link: string }[];
}

/** api.ts generates this page and the pages next to it during the build. */
const API_INDEX = 'docs/api/index.md';

const inDocs = (...names: string[]): string[] => names.map((name) => `docs/${name}.md`);
const lessons = (...names: string[]): string[] => inDocs(...names.map((name) => `reading/${name}`));

const start: Section = {
  Start: [
    'README.md',
    ...inDocs(
      'install',
      'first-bug',
      'first-acceptor',
      'first-raft-server',
      'reading-a-report',
      'warnings',
      'what-a-pass-misses',
      'implementations',
    ),
  ],
};

/** The first of these pages is also the last lesson, but all have the sidebar of the specification. */
const SPECIFICATION_PAGES = lessons('specification', 'log-specification', 'full-log');

const specification: Section = {
  Specification: [...SPECIFICATION_PAGES, 'docs/run-paxos.md', 'spec/README.md'],
};

const learn: Section = {
  Learn: lessons('index', 'log', 'raft', 'argument', 'questions', 'specification'),
  'Try it': inDocs('explorer'),
};

const check: Section = {
  'Check your code': inDocs('choose-a-check', 'your-own-service', 'wrappers', 'check'),
  'Check Paxos roles': inDocs('your-own-implementation', 'async-roles', 'port-protocol'),
  'Check a Raft or Multi-Paxos server': inDocs(
    'your-own-raft',
    'mit-lab',
    'multi-paxos-server',
    'server-reference',
  ),
  'Check a design': [
    ...inDocs('your-own-design', 'liveness', 'design-reference', 'low-level-systems'),
    'examples/protocols/README.md',
    'examples/protocols/since-2001/README.md',
  ],
  'Check logs and histories': inDocs('traces', 'histories'),
  'Test and automate': inDocs('vectors', 'compare-versions', 'in-your-ci', 'long-runs', 'spark'),
};

const store: Section = {
  Store: [
    'store/docs/node.md',
    'store/docs/deploy.md',
    'store/docs/locks.md',
    'store/docs/upgrades.md',
    'store/docs/earlier-upgrades.md',
    'store/docs/your-own-server.md',
  ],
};

const reference: Section = {
  Reference: [
    ...inDocs('cli', 'api', 'report-reference', 'glossary'),
    API_INDEX,
    'CHANGELOG.md',
    ...inDocs('upgrade-from-0-12', 'upgrade-from-0-11', 'errata'),
  ],
  'Known mistakes': [
    'docs/gallery.md',
    'spec/mutants/README.md',
    'spec/multi-paxos/mutants/README.md',
    'spec/raft/mutants/README.md',
  ],
};

const background: Section = {
  Evidence: [...inDocs('verified', 'theorem'), 'spec/cross-checks/README.md', ...inDocs('benchmark')],
  Internals: [
    'spec/verification/README.md',
    'spec/verification/proofs/README.md',
    'model-check/README.md',
    'model-check/architecture.md',
    'model-check/reductions.md',
    'store/docs/design.md',
    'CONTRIBUTING.md',
  ],
};

const SECTIONS = [start, specification, learn, check, store, reference, background];

/** The table of contents is part of the package, which has no such files. */
const UNPACKED_PAGES = [API_INDEX, 'CONTRIBUTING.md'];

/** Returns the headings of all sidebars in order, each with its pages in the package. A page is listed only once. */
export function listContents(): { heading: string; pages: { file: string; title: string }[] }[] {
  const groups = SECTIONS.flatMap((section) => Object.entries(section));
  const findFirstHeading = (file: string) => groups.find(([, files]) => files.includes(file))![0];
  return groups.map(([heading, files]) => ({
    heading,
    pages: files
      .filter((file) => !UNPACKED_PAGES.includes(file) && findFirstHeading(file) === heading)
      .map((file) => ({ file, title: readTitle(file) })),
  }));
}

function readTitle(file: string): string {
  if (file === API_INDEX) return 'API by module';
  const title = /^# (.+)$/m.exec(readFileSync(`${root}${file}`, 'utf8'))?.[1];
  if (!title) throw new Error(`${file}: expected a title, which becomes the page's label in the sidebar`);
  return title;
}

/** Returns the sidebar of each page. VitePress uses the first sidebar with whose key the page's path starts. */
export function createSidebars(): Record<string, SidebarGroup[]> {
  const sidebars: Record<string, SidebarGroup[]> = {};
  for (const section of SECTIONS) {
    const groups = Object.entries(section).map(([text, files]) => ({
      text,
      items: files.map((file) => ({
        text: readTitle(file),
        link: `/${pageOf(file)}`.replace(/\.md$/, '').replace(/\/index$/, '/'),
      })),
    }));
    if (section === specification) {
      const items = listAnnotatedFiles().map(({ path, title }) => ({
        text: title,
        link: `/source#path=${path}`,
      }));
      groups.push({ text: 'Annotated files', items });
      sidebars[findSidebarKey('docs/source.md')] = groups;
    }
    for (const file of Object.values(section).flat()) sidebars[findSidebarKey(file)] ??= groups;
  }
  return sidebars;
}

/** The pages of these folders share a key, because the site's data has a copy of the sidebar for each key. */
function findSidebarKey(file: string): string {
  const path = `/${pageOf(file)}`;
  if (SPECIFICATION_PAGES.includes(file)) return path;
  return /^\/(api|reading)\//.exec(path)?.[0] ?? path;
}
