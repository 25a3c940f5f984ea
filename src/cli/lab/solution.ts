/** Finds a solution of the Raft lab of MIT 6.5840, and works out how Go can import it. See docs/mit-lab.md. */
import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { InputError } from '../../support/input-error.ts';

/** The places of the lab's Raft package, relative to a folder that a student is likely to name. */
const RAFT_FOLDERS = ['.', 'raft', 'raft1', 'src/raft', 'src/raft1'];

/** Matches Go's comments, and captures its literals, in which `//` starts no comment. */
const COMMENT_OR_LITERAL = /\/\/.*|\/\*[\s\S]*?\*\/|("(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|`[^`]*`)/g;
const PACKAGE_CLAUSE = /\bpackage\s+([^\s;]+)/;
const MAKE_DECLARATION = /(?:^|;)[ \t]*func\s+Make\s*\(/m;
const IMPORT_DECLARATION = /\bimport\b\s*(?:\([^)]*\)|[\w.]*\s*["`][^"`]*["`])/g;
const LABRPC_PATH = /["`]((?:[^"`\s]*\/)?labrpc)["`]/;
const MODULE_DIRECTIVE = /^\s*module\s+"?([^\s"]+)/m;

/** How the Go command resolves the imports of a solution. */
export type ImportStyle =
  /** The lab of 2021 and later has a go.mod. */
  | { readonly kind: 'module' }
  /** The imports name a module whose go.mod is missing. */
  | { readonly kind: 'missing-module'; readonly name: string }
  /** The lab of 2020 imports "../labrpc". */
  | { readonly kind: 'relative' }
  /** Earlier labs import "labrpc" from the folder `src` of a GOPATH. */
  | { readonly kind: 'gopath' };

export interface Solution {
  /** The Raft package's folder as the user would write it. */
  readonly folder: string;
  /** The absolute path of `folder` under which Go finds the lab's other packages. */
  readonly goFolder: string;
  /** The text of each Go file that is not a test, by its name. */
  readonly sources: ReadonlyMap<string, string>;
  readonly packageName: string;
  /** The path by which a package in a subfolder imports the Raft package. */
  readonly importPath: string;
  readonly importStyle: ImportStyle;
}

/**
 * Returns the solution in a folder, which may also be the lab's top folder or its `src`.
 *
 * @throws InputError if there is no solution, or more than one
 */
export function findSolution(path: string): Solution {
  if (!existsSync(path))
    throw new InputError(`${path}: no such folder: expected the folder of raft.go, such as src/raft1`);
  if (!statSync(path).isDirectory())
    throw new InputError(`${path} is a file: expected the folder of raft.go, such as ${dirname(path)}`);
  const [solution, another] = RAFT_FOLDERS.flatMap((name) => readSolution(join(path, name)) ?? []);
  if (!solution)
    throw new InputError(
      `${path}: no Go file here declares func Make and imports labrpc: expected the folder of the lab's raft.go, such as src/raft1`,
    );
  if (another)
    throw new InputError(`${path} has two solutions: name either ${solution.folder} or ${another.folder}`);
  return solution;
}

function readSolution(folder: string): Solution | undefined {
  const sources = readSources(folder);
  const texts = [...sources.values()].map((text) =>
    text.replace(COMMENT_OR_LITERAL, (comment, literal) => literal ?? (comment.includes('\n') ? '\n' : ' ')),
  );
  const imports = texts.flatMap((text) => text.match(IMPORT_DECLARATION) ?? []);
  const labrpcPath = LABRPC_PATH.exec(imports.join('\n'))?.[1];
  const packageName = PACKAGE_CLAUSE.exec(texts.find((text) => MAKE_DECLARATION.test(text)) ?? '')?.[1];
  if (!labrpcPath || !packageName) return undefined;
  // A symbolic link may lead from outside into a lab, or from a lab to a solution that is kept elsewhere.
  const realFolder = realpathSync(folder);
  const goFolder =
    [realFolder, resolve(folder)].find((path) => existsSync(join(path, '../labrpc'))) ?? realFolder;
  return { folder, goFolder, sources, packageName, ...resolveImports(goFolder, labrpcPath) };
}

function readSources(folder: string): Map<string, string> {
  if (!existsSync(folder) || !statSync(folder).isDirectory()) return new Map();
  try {
    // Go ignores files whose names start with a dot or an underscore, such as the lock files of editors.
    const names = readdirSync(folder).filter((name) => /^[^._].*(?<!_test)\.go$/.test(name));
    return new Map(names.map((name) => [name, readFileSync(join(folder, name), 'utf8')]));
  } catch (error) {
    throw new InputError(`cannot read the Go files in ${folder}: ${(error as NodeJS.ErrnoException).code}`);
  }
}

function resolveImports(folder: string, labrpcPath: string): Pick<Solution, 'importPath' | 'importStyle'> {
  if (labrpcPath.startsWith('.')) return { importPath: '..', importStyle: { kind: 'relative' } };
  if (labrpcPath === 'labrpc') return { importPath: basename(folder), importStyle: { kind: 'gopath' } };

  for (let root = folder; root !== dirname(root); root = dirname(root)) {
    const file = join(root, 'go.mod');
    const name = existsSync(file) ? MODULE_DIRECTIVE.exec(readFileSync(file, 'utf8'))?.[1] : undefined;
    if (name === undefined) continue;
    const importPath = [name, ...relative(root, folder).split(sep)].filter((part) => part !== '').join('/');
    return { importPath, importStyle: { kind: 'module' } };
  }
  // The packages labrpc and raft are in the same parent folder in every year.
  const name = labrpcPath.slice(0, -'/labrpc'.length);
  return {
    importPath: `${name}/${basename(folder)}`,
    importStyle: { kind: 'missing-module', name },
  };
}
