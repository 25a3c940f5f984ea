/** A lemma that calls a helper of the rules cannot notice an edit of that helper, so no lemma may import one. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';

/** These files hand the rules to the search. They state no lemma. */
const WIRING = ['domains.ts', 'open-server.ts', 'scripts.ts', 'walks.ts', 'run.ts'];

/** The names that a source imports from outside its folder, except types and functions that only print. */
function importedValues(source: string): string[] {
  return [...source.matchAll(/^import (?!type )([^;]+) from '\.\.\/[^']+';/gm)]
    .flatMap(([, names = '']) => names.split(/[{},]/).map((name) => name.trim()))
    .filter((name) => name !== '' && !/^(type |show[A-Z])/.test(name));
}

test('finds an imported helper', () => {
  const source = "import {\n  isMajority,\n  type ServerState,\n  showLog,\n} from '../states.ts';";
  expect(importedValues(source)).toEqual(['isMajority']);
});

test.each(['spec/verification/roles/raft', 'spec/verification/roles/locks', 'spec/verification/random'])(
  'the lemmas in %s import no helper of the rules',
  (folder) => {
    const files = readdirSync(folder).filter((file) => !WIRING.includes(file));
    expect(files.length).toBeGreaterThan(2);
    expect(files.flatMap((file) => importedValues(readFileSync(join(folder, file), 'utf8')))).toEqual([]);
  },
);
