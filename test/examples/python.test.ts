/** macOS ships Python 3.9, so the examples must do without newer syntax, such as `match`. */
import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { root, temporaryFile } from '../cli/run.ts';
import { needsTool } from '../needs.ts';
import { PYTHON } from '../programs.ts';

const PARSER = `
import ast, pathlib, sys
for path in sys.argv[1:]:
    ast.parse(pathlib.Path(path).read_bytes(), path, feature_version=(3, 9))
`;
const parse = (files: string[]) => spawnSync(PYTHON, ['-c', PARSER, ...files], { encoding: 'utf8' });

describe('the grammar of Python 3.9', needsTool(PYTHON), () => {
  test('accepts every example', () => {
    const files = ['examples', 'docs/examples']
      .map((folder) => join(root, folder))
      .flatMap((folder) => readdirSync(folder, { recursive: true }).map((name) => join(folder, `${name}`)))
      .filter((file) => file.endsWith('.py'));
    expect(files.length).toBeGreaterThan(20);
    expect(parse(files)).toMatchObject({ status: 0, stderr: '' });
  });

  test('refuses a match statement', () => {
    const file = temporaryFile('newer.py', 'match 1:\n    case 1:\n        pass\n');
    expect(parse([file]).stderr).toContain('SyntaxError');
  });
});
