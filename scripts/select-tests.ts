/** Selects the few test files that are most likely to notice a mistake in a file. */
import { posix } from 'node:path';

/** The limit keeps a change of a file that most tests load as quick as any other change. */
const MAX_TESTS_PER_FILE = 4;

/** This test finds the pages by itself, so no path in its text refers to them. */
const TEST_OF_LINKS = 'test/docs/plain-markdown.test.ts';

/** The names under which the package imports itself (see register.mjs). */
const PACKAGE_ENTRIES: Readonly<Record<string, string>> = {
  synod: 'src/index.ts',
  'synod-store': 'store/src/node/index.ts',
  'synod/spec': 'spec/index.ts',
  'synod/model-check': 'model-check/index.ts',
};

export const isCode = (path: string): boolean => /\.([cm]?[jt]s|vue)$/.test(path);
const isTest = (path: string) => /^(store\/)?test\/.*\.test\.ts$/.test(path);
const isSlow = (path: string) => path.endsWith('.slow.test.ts');
const toStem = (path: string) => posix.basename(path).replace(/\..*/, '');

/**
 * Returns the paths that a file may refer to. Any quoted path of a file or a folder counts, not only an import,
 * because tests also start scripts and read data.
 */
function listReferences(path: string, text: string): string[] {
  const folder = posix.dirname(path);
  const paths = [...text.matchAll(/['"`]([\w./-]+(?:\.\w+|\w\/))['"`]/g)].flatMap(([, name = '']) => [
    posix.join(folder, name),
    name,
  ]);
  const entries = [...text.matchAll(/from '(synod[\w/-]*)'/g)].map(
    ([, name = '']) => PACKAGE_ENTRIES[name] ?? '',
  );
  const workers = [...text.matchAll(/'([\w-]+-worker)'/g)].map(([, name]) => `${folder}/${name}.ts`);
  return [...paths, ...entries, ...workers];
}

/**
 * Returns how many leading folders a test shares with a file. Tests mirror the folders of the source, and a
 * single test may stand for a folder, as `test/spec/random.slow.test.ts` does.
 */
function countSharedFolders(path: string, test: string): number {
  const folders = posix
    .dirname(path)
    .replace(/^(store\/)?(src|test)\//, '$1')
    .split('/');
  const testFolders = [
    ...posix
      .dirname(test)
      .split('/')
      .filter((folder) => folder !== 'test'),
    toStem(test),
  ];
  const firstDifference = folders.findIndex((folder, index) => folder !== testFolders[index]);
  return firstDifference === -1 ? folders.length : firstDifference;
}

const isNamedAfter = (path: string, test: string) =>
  toStem(test) === toStem(path) && countSharedFolders(path, test) > 0;

export class TestSelector {
  private readonly texts: ReadonlyMap<string, string>;
  /** The files that refer to each file or folder. */
  private readonly referrers = new Map<string, Set<string>>();

  /** @param texts the text of every file of code in the checkout, by its path from the root */
  constructor(texts: ReadonlyMap<string, string>) {
    this.texts = texts;
    for (const [path, text] of texts)
      for (const reference of listReferences(path, text))
        this.referrers.getOrInsertComputed(reference, () => new Set()).add(path);
  }

  /**
   * Returns the closest tests of CI that load a file, directly or not. A slow test is included only if it is the
   * closest of all.
   */
  select(path: string): string[] {
    if (isTest(path)) return [path];
    if (path.endsWith('.md')) return [TEST_OF_LINKS];
    const exportedNames =
      this.texts.get(path)?.match(/(?<=^export (?:async )?(?:function|const|class) )\w+/gm) ?? [];
    const importOfName = new RegExp(`^import \\{[^}]*\\b(${exportedNames.join('|') || '\\0'})\\b`, 'm');
    const distances = this.findDistances(path);
    const importers = [...distances]
      .filter(([file, distance]) => distance === 1 && !/^(store\/)?test\//.test(file))
      .map(([file]) => file);
    return [...distances]
      .filter(([test]) => isTest(test))
      .map(([test, distance]) => {
        // An import through an index file is as good as a direct one.
        const isDirect = distance === 1 || importOfName.test(this.texts.get(test) ?? '');
        const rank = [
          -isNamedAfter(path, test),
          -isDirect,
          -importers.some((importer) => isNamedAfter(importer, test)),
          -countSharedFolders(path, test),
          distance,
          Number(isSlow(test)),
        ];
        return { test, rank };
      })
      .sort((a, b) => a.rank.map((value, index) => value - (b.rank[index] as number)).find(Boolean) ?? 0)
      .map(({ test }) => test)
      .slice(0, MAX_TESTS_PER_FILE)
      .filter((test, index) => index === 0 || !isSlow(test));
  }

  /** Returns the length of the shortest chain of references from each file to `path`. */
  private findDistances(path: string): Map<string, number> {
    const distances = new Map([[path, 0]]);
    for (const [file, distance] of distances)
      for (const reference of [file, `${posix.dirname(file)}/`])
        for (const referrer of this.referrers.get(reference) ?? [])
          if (!distances.has(referrer)) distances.set(referrer, distance + 1);
    return distances;
  }
}

/** Returns a sentence for each reason why a run without failures says nothing about a change. */
export function describeGaps(
  testsByFile: ReadonlyMap<string, readonly string[]>,
  passedTests: ReadonlySet<string>,
): string[] {
  if (testsByFile.size === 0)
    return [
      'no test was run, because no file has changed: name an earlier commit, as in npm run quick -- main',
    ];
  return [...testsByFile]
    .filter(([, tests]) => !tests.some((test) => passedTests.has(test)))
    .map(
      ([path, tests]) =>
        `${path} was not tested: ${tests.length === 0 ? 'no test of CI loads it' : 'its closest tests were all skipped'}`,
    );
}
