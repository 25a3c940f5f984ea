/**
 * Small edits of a source, each of a kind that people make by mistake. StrykerJS has no operators of one's own, and none that moves a
 * bound, forgets a field of a state or changes what is durable; these are found with the types that TypeScript knows.
 */
import ts from 'typescript';
import { programOf } from './program.ts';
import { isRule } from './rules.ts';

/** One edit: the text from `start` to `end` is replaced. */
export interface Edit {
  readonly file: string;
  /** The function or constant that it is in. */
  readonly within: string;
  readonly start: number;
  readonly end: number;
  readonly text: string;
  /** What the edit does, as `before -> after`: with `within` it names the edit for as long as the code stays. */
  readonly change: string;
}

/** A source after an edit. */
export const edited = (source: string, { start, end, text }: Edit) =>
  source.slice(0, start) + text + source.slice(end);

/** Names an edit for as long as the code that it changes stays as it is. */
export const nameOfEdit = ({ file, within, change }: Edit) => `${file} ${within}: ${change}`;

/** What one edit of a node looks like: the node that is replaced, and by which text. */
type Replacement = readonly [node: ts.Node, text: string];
type Operator = (node: ts.Node, checker: ts.TypeChecker) => readonly Replacement[];

const REVERSED: Readonly<Record<string, readonly string[]>> = {
  '<': ['<=', '>'],
  '<=': ['<', '>='],
  '>': ['>=', '<'],
  '>=': ['>', '<='],
  '===': ['!=='],
  '!==': ['==='],
};

/** A comparison is reversed, or its bound is moved by one. */
const comparison: Operator = (node) => {
  if (!ts.isBinaryExpression(node)) return [];
  const operators = REVERSED[node.operatorToken.getText()] ?? [];
  return operators.map((operator) => [node.operatorToken, operator] as const);
};

const DROPPABLE = ['||', '&&', '??'];

/** Of two conditions one is dropped, and of a value with a default the value. */
const condition: Operator = (node) => {
  if (!ts.isBinaryExpression(node) || !DROPPABLE.includes(node.operatorToken.getText())) return [];
  const either = [node.left, node.right];
  return (node.operatorToken.getText() === '??' ? [node.right] : either).map((kept) => [
    node,
    kept.getText(),
  ]);
};

/** A guard is dropped; of two alternatives the same is always taken. */
const guard: Operator = (node) => {
  if (ts.isIfStatement(node)) return [[node.expression, 'false']];
  if (!ts.isConditionalExpression(node)) return [];
  return [node.whenTrue, node.whenFalse].map((kept) => [node, kept.getText()]);
};

const EXCHANGED: Readonly<Record<string, string>> = {
  every: 'some',
  some: 'every',
  max: 'min',
  min: 'max',
  find: 'findLast',
  findLast: 'find',
};

/** Quantifiers are exchanged, and other functions for their opposites. */
const opposite: Operator = (node) => {
  if (!ts.isPropertyAccessExpression(node) || !ts.isCallExpression(node.parent)) return [];
  const other = Object.hasOwn(EXCHANGED, node.name.text) ? EXCHANGED[node.name.text] : undefined;
  return other === undefined ? [] : [[node.name, other]];
};

const isNumber = (node: ts.Node, checker: ts.TypeChecker) =>
  (checker.getTypeAtLocation(node).flags & ts.TypeFlags.NumberLike) !== 0;

/** A number is one too high or too low: in a sum, and where it becomes part of a state or a message. */
const offByOne: Operator = (node, checker) => {
  if (ts.isBinaryExpression(node) && ['+', '-'].includes(node.operatorToken.getText()))
    return isNumber(node, checker) ? [[node, node.left.getText()]] : [];
  if (ts.isShorthandPropertyAssignment(node) && isNumber(node.name, checker))
    return ['+', '-'].map((sign) => [node, `${node.name.text}: ${node.name.text} ${sign} 1`]);
  if (ts.isPropertyAssignment(node) && isNumber(node.initializer, checker))
    return ['+', '-'].map((sign) => [node.initializer, `(${node.initializer.getText()}) ${sign} 1`]);
  return [];
};

const isSpread = (node: ts.Node) => ts.isSpreadAssignment(node) || ts.isSpreadElement(node);

/** A field is forgotten: it keeps the value that it had. */
const field: Operator = (node) => {
  if (!ts.isObjectLiteralExpression(node)) return [];
  // Without the type or the sender it is no message at all.
  const named = node.properties.filter(
    (property) => !isSpread(property) && !/^(type|from)\b/.test(property.getText()),
  );
  const spread = node.properties.filter(isSpread);
  if (spread.length > 0) return [...spread, ...named].map((property) => [property, without(property)]);
  const isState = ts.isPropertyAssignment(node.parent) && node.parent.name.getText() === 'state';
  return isState
    ? named.map((property) => [property, `${property.name?.getText()}: state.${property.name?.getText()}`])
    : [];
};

/** Something else of no effect in its place, so that commas stay right. */
const without = (property: ts.Node) => (ts.isObjectLiteralElementLike(property) ? '...{}' : '...[]');

/** An element of a list is forgotten: a message that is to be sent, say. */
const element: Operator = (node) =>
  ts.isArrayLiteralExpression(node) ? node.elements.map((each) => [each, without(each)]) : [];

/** A field too few or too many is durable; a rule is missing. */
const role: Operator = (node) => {
  if (!ts.isPropertyAssignment(node)) return [];
  if (node.name.getText() === 'rules' && ts.isObjectLiteralExpression(node.initializer))
    return node.initializer.properties.map((rule) => [rule, without(rule)]);
  if (node.name.getText() !== 'durable' || !ts.isCallExpression(node.initializer)) return [];
  const [picked] = node.initializer.arguments;
  const initial = node.parent.properties.find((each) => each.name?.getText() === 'initial');
  if (!picked || !ts.isObjectLiteralExpression(picked) || !initial || !ts.isPropertyAssignment(initial))
    return [];
  const fields = ts.isObjectLiteralExpression(initial.initializer) ? initial.initializer.properties : [];
  const names = picked.properties.map((property) => property.name?.getText());
  const more = fields.map((each) => each.name?.getText()).filter((name) => !names.includes(name));
  return [
    ...picked.properties.map((property): Replacement => [property, without(property)]),
    ...more.map(
      (name): Replacement => [picked, `{ ${[...names, name].map((each) => `${each}: true`).join(', ')} }`],
    ),
  ];
};

const LISTS = ['filter', 'slice', 'sort', 'concat', 'map'];

/** A call is forgotten that makes a value of the same type from what it is given. */
const call: Operator = (node, checker) => {
  if (!ts.isCallExpression(node) || /\.parse$/.test(node.expression.getText())) return [];
  const made = checker.getTypeAtLocation(node);
  if (made.flags & (ts.TypeFlags.BooleanLike | ts.TypeFlags.Any | ts.TypeFlags.Unknown)) return [];
  const callee = node.expression;
  const receiver =
    ts.isPropertyAccessExpression(callee) && LISTS.includes(callee.name.text) ? [callee.expression] : [];
  const given = [...receiver, ...node.arguments.filter((argument) => !isSpread(argument))];
  const same = given.filter((each) => checker.isTypeAssignableTo(checker.getTypeAtLocation(each), made));
  return same.map((each) => [node, each.getText()]);
};

const OPERATORS: readonly Operator[] = [
  ...[comparison, condition, guard, opposite, offByOne],
  ...[field, element, role, call],
];

/** Functions that show, encode, validate a configuration, or serve properties and environments: they have tests of their own. */
const NO_RULES =
  /^(show.*|encode.*|decode.*|changesIn|quorumProblem|distinct|disjointPair|powerSet|votesOfQuorum)$/;

/** What is no rule, and schemas, which only refuse. */
const isLeftOut = (node: ts.Node) =>
  ts.isImportDeclaration(node) ||
  ts.isTypeNode(node) ||
  ts.isInterfaceDeclaration(node) ||
  ts.isTypeAliasDeclaration(node) ||
  (ts.isCallExpression(node) && /^z\b/.test(node.expression.getText())) ||
  ((ts.isFunctionDeclaration(node) || ts.isVariableDeclaration(node)) &&
    NO_RULES.test(node.name?.getText() ?? ''));

/** All small edits of the rules in some files, in the order of the sources. */
export function editsOf(files: readonly string[]): Edit[] {
  const program = programOf(files);
  return files.flatMap((file) => {
    const source = program.getSourceFile(file);
    if (!source) throw new Error(`${file}: expected a source of the specification`);
    return inFile(file, source, program.getTypeChecker());
  });
}

function inFile(file: string, source: ts.SourceFile, checker: ts.TypeChecker): Edit[] {
  const edits = new Map<string, Edit>();
  const visit = (node: ts.Node, within: string) => {
    if (isLeftOut(node)) return;
    for (const [replaced, text] of OPERATORS.flatMap((operator) => operator(node, checker))) {
      const [start, end] = [replaced.getStart(source), replaced.getEnd()];
      const edit = {
        file,
        within,
        start,
        end,
        text: bracketed(replaced, text),
        change: described(node, replaced, text),
      };
      if (source.text.slice(start, end) !== text) edits.set(`${start} ${end} ${edit.text}`, edit);
    }
    ts.forEachChild(node, (child) => visit(child, within === '' ? nameOf(child) : within));
  };
  for (const statement of source.statements)
    if (isRule(file, nameOf(statement))) visit(statement, nameOf(statement));
  return numbered([...edits.values()]);
}

/** Where the same change can be made in several places of a function, they are distinguished by their number. */
function numbered(edits: readonly Edit[]): Edit[] {
  const seen = new Map<string, number>();
  return edits.map((edit) => {
    const count = (seen.get(nameOfEdit(edit)) ?? 0) + 1;
    seen.set(nameOfEdit(edit), count);
    return count === 1 ? edit : { ...edit, change: `${edit.change} (${count})` };
  });
}

/** Parentheses keep the precedence of a replaced expression. A spread in parentheses would be a syntax error. */
function bracketed(replaced: ts.Node, text: string): string {
  const isCompound =
    ts.isBinaryExpression(replaced) || ts.isConditionalExpression(replaced) || ts.isCallExpression(replaced);
  return isCompound && !text.startsWith('...') ? `(${text})` : text;
}

function nameOf(node: ts.Node): string {
  const declared = ts.isVariableStatement(node) ? node.declarationList.declarations[0] : node;
  return declared && 'name' in declared ? (declared.name as ts.Node).getText() : '';
}

function described(node: ts.Node, replaced: ts.Node, text: string): string {
  const flat = (code: string) => code.replace(/\s+/g, ' ');
  const [from, to] = [replaced.getStart() - node.getStart(), replaced.getEnd() - node.getStart()];
  const before = node.getText();
  const isSmall = replaced !== node && to - from <= 3;
  return isSmall
    ? `${flat(before)} -> ${flat(before.slice(0, from) + text + before.slice(to))}`
    : `${flat(replaced.getText())} -> ${flat(text)}`;
}
