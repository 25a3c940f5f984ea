/** Reads a module as the JavaScript that runs, so that no type annotation can mislead the translator. */
import { createHash } from 'node:crypto';
import { readFileSync, realpathSync } from 'node:fs';
import { join, posix } from 'node:path';
import { type AnyNode, type Expression, type FunctionDeclaration, type Node, parse } from 'acorn';
import ts from 'typescript';
import { refuse, Unsupported } from './values.ts';

/** Returns the TypeScript source of a file, given its path from the root of the repository. */
export type ReadFile = (file: string) => string;

/** Returns a reader of the files in a folder. Node would resolve the imports of a symbolic link from its target. */
export const createReader =
  (root: string): ReadFile =>
  (file) => {
    const path = join(realpathSync(root), file);
    return realpathSync(path) === path ? readFileSync(path, 'utf8') : refuse(`the symbolic link ${file}`);
  };

export interface Module {
  readonly file: string;
  readonly code: string;
  /** The modules that this one loads, even if it takes no name from them. */
  readonly dependencies: string[];
  readonly imports: Map<string, { readonly file: string; readonly name: string }>;
  /** The functions, and the initial values of the constants, in the order of the source. */
  readonly declarations: Map<string, FunctionDeclaration | Expression>;
}

/** Runs a computation, and says where the code is if the computation refuses it. */
export function locate<T>({ file, code }: Module, declaration: string, node: Node, run: () => T): T {
  try {
    return run();
  } catch (error) {
    if (error instanceof Unsupported) {
      const excerpt = code.slice(node.start, node.end).replace(/\s+/g, ' ').slice(0, 100);
      error.place ??= `${file}, ${declaration}: \`${excerpt}\``;
    }
    throw error;
  }
}

/** Returns a node and all nodes inside it. */
export function listNodes(value: unknown): AnyNode[] {
  if (typeof value !== 'object' || value === null) return [];
  const inner = Object.values(value).flatMap(listNodes);
  return 'type' in value ? [value as AnyNode, ...inner] : inner;
}

const compilerOptions = { target: ts.ScriptTarget.ES2023, verbatimModuleSyntax: true, removeComments: true };
const parsed = new Map<string, Module>();

export function readModule(read: ReadFile, file: string): Module {
  const source = read(file);
  const module = parsed.get(`${file}\n${source}`) ?? parseModule(file, source);
  parsed.set(`${file}\n${source}`, module);
  return module;
}

/** Returns the JavaScript of a source, without types and comments. */
export function toJavaScript(file: string, source: string): string {
  const { outputText: code, diagnostics: [problem] = [] } = ts.transpileModule(source, {
    compilerOptions,
    reportDiagnostics: true,
  });
  if (problem) throw new SyntaxError(`${file}: ${ts.flattenDiagnosticMessageText(problem.messageText, ' ')}`);
  return code;
}

function parseModule(file: string, source: string): Module {
  const code = toJavaScript(file, source);
  const module: Module = { file, code, dependencies: [], imports: new Map(), declarations: new Map() };
  for (const statement of parse(code, { ecmaVersion: 'latest', sourceType: 'module' }).body)
    locate(module, 'top level', statement, () => addStatement(module, statement));
  return module;
}

function addStatement(module: Module, node: AnyNode): void {
  if (node.type === 'ImportDeclaration' && node.attributes.length === 0) {
    const file = resolveImport(module.file, `${node.source.value}`);
    module.dependencies.push(file);
    for (const each of node.specifiers) {
      if (each.type !== 'ImportSpecifier' || each.imported.type !== 'Identifier')
        refuse('this form of import');
      module.imports.set(each.local.name, { file, name: each.imported.name });
    }
  } else if (node.type === 'ExportNamedDeclaration' && !node.source) {
    if (node.specifiers.some(({ local, exported }) => local.start !== exported.start))
      refuse('an export that renames');
    if (node.declaration) addStatement(module, node.declaration);
  } else if (node.type === 'FunctionDeclaration' && node.id) module.declarations.set(node.id.name, node);
  else if (node.type === 'VariableDeclaration' && node.kind === 'const')
    for (const { id, init } of node.declarations)
      module.declarations.set(id.type === 'Identifier' ? id.name : refuse('a pattern'), init as Expression);
  else refuse('a statement that is not an import, a function or a constant');
}

function resolveImport(importer: string, specifier: string): string {
  if (specifier === 'zod') return specifier;
  if (!/^\.\.?\/[\w./-]+\.ts$/.test(specifier)) refuse(`an import of ${specifier}`);
  return posix.join(posix.dirname(importer), specifier);
}

/**
 * Returns a hash of a declaration, named as `file#name`, and of each declaration that it may use. Comments, types
 * and formatting change no hash. The search stops at the declarations in `except`.
 */
export function listFingerprints(
  read: ReadFile,
  root: string,
  except: readonly string[],
): Map<string, string> {
  const fingerprints = new Map<string, string>();
  const covered = new Set([root]);
  for (const key of covered) {
    const [file = '', name = ''] = key.split('#');
    const { declarations, imports } = readModule(read, file);
    const declaration = declarations.get(name);
    const hash = createHash('sha256');
    hash.update(
      JSON.stringify(declaration ?? null, (field, value) => (IGNORED.has(field) ? undefined : value)),
    );
    // A name without a declaration is imported and exported again.
    const names = declaration
      ? listNodes(declaration).flatMap((node) => (node.type === 'Identifier' ? node.name : []))
      : [name];
    for (const each of names) {
      const origin = declarations.has(each) ? { file, name: each } : imports.get(each);
      const used = origin && `${origin.file}#${origin.name}`;
      hash.update(`${used};`);
      if (used && origin.file !== 'zod' && !except.includes(used)) covered.add(used);
    }
    fingerprints.set(key, hash.digest('hex').slice(0, 12));
  }
  return fingerprints;
}

const IGNORED = new Set(['start', 'end', 'raw']);
