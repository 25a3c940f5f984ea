/** The syntax of the subset, and the scopes of its names. */
import type * as js from 'acorn';
import { listNodes, locate, type Module } from './source.ts';
import { refuse, type Value } from './values.ts';

export interface Scope {
  /** A name without a value is declared in this scope, but not yet initialized. */
  readonly names: Map<string, Value | undefined>;
  readonly outer: Scope | undefined;
  /** The module and the top-level declaration that the code belongs to. */
  readonly module: Module;
  readonly declaration: string;
}

const SYNTAX = new Set(
  `FunctionDeclaration ArrowFunctionExpression BlockStatement IfStatement ReturnStatement ForInStatement
  VariableDeclaration VariableDeclarator ObjectPattern Identifier Literal TemplateLiteral TemplateElement
  ArrayExpression ObjectExpression Property SpreadElement UnaryExpression BinaryExpression LogicalExpression
  ConditionalExpression MemberExpression CallExpression ChainExpression
  AssignmentPattern RestElement NewExpression`.split(/\s+/),
);

/** Checks all the code of a function, because a `var` or a function that is never reached still hides a name. */
export function checkSyntax(root: js.Node, { module, declaration }: Scope): void {
  for (const node of listNodes(root))
    locate(module, declaration, node, () => {
      if (!SYNTAX.has(node.type)) refuse(`the syntax ${node.type}`);
      if (node.type === 'FunctionDeclaration' && node !== root) refuse('a nested function declaration');
      if (node.type === 'VariableDeclaration' && node.kind !== 'const')
        refuse(`a declaration with ${node.kind}`);
      if ('params' in node && node.params.some(({ type }) => type === 'AssignmentPattern'))
        refuse('the syntax AssignmentPattern for a whole parameter');
      if (('async' in node && node.async) || ('generator' in node && node.generator))
        refuse('an async function or a generator');
    });
}

function listNames(pattern: js.AnyNode): string[] {
  if (pattern.type === 'ObjectPattern') return pattern.properties.flatMap(listNames);
  if (pattern.type === 'AssignmentPattern') return listNames(pattern.left);
  if (pattern.type === 'RestElement') return listNames(pattern.argument);
  if (pattern.type === 'Property') return listNames(pattern.value);
  if (pattern.type === 'VariableDeclaration') return pattern.declarations.flatMap(({ id }) => listNames(id));
  return pattern.type === 'Identifier' ? [pattern.name] : [];
}

export const enter = (outer: Scope, declarations: readonly js.AnyNode[]): Scope => ({
  ...outer,
  outer,
  names: new Map(declarations.flatMap(listNames).map((name) => [name, undefined])),
});

/** Returns the name of a field. JavaScript lists integer keys first, and inherits the names of `Object.prototype`. */
export function nameOf({ key, computed }: js.Property | js.AssignmentProperty): string {
  const name = key.type === 'Identifier' ? key.name : key.type === 'Literal' && key.value;
  if (computed || typeof name !== 'string' || /^\d+$/.test(name) || name in Object.prototype)
    refuse('this key');
  return name;
}

export function lookUp(name: string, scope: Scope | undefined): Value {
  if (!scope) refuse(`the name ${name}`);
  if (!scope.names.has(name)) return lookUp(name, scope.outer);
  return scope.names.get(name) ?? refuse(`a use of ${name} before its declaration`);
}
