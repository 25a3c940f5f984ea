/** Formulas of the proof, evaluated where there is a given number of everything. */
import type { Action, Theory } from '../../spec/verification/proofs/theory.ts';

export type Expression = string | Expression[];

/** The members of each sort, and the tuples of each relation. A constant that is no variable stands for itself. */
export interface Structure {
  readonly sorts: Readonly<Record<string, readonly string[]>>;
  readonly relations: Readonly<Record<string, ReadonlySet<string>>>;
}
type Assignment = Readonly<Record<string, string>>;

export const tuple = (...items: readonly string[]) => items.join();

const parsed = new Map<string, Expression>();

/** A text in SMT-LIB as nested lists. */
export function parse(text: string): Expression {
  const known = parsed.get(text);
  if (known !== undefined) return known;
  const tokens = text.match(/[()]|[^\s()]+/g) ?? [];
  const next = (): Expression => {
    const token = tokens.shift() ?? '';
    if (token !== '(') return token;
    const items: Expression[] = [];
    while (tokens[0] !== ')') items.push(next());
    tokens.shift();
    return items;
  };
  const expression = next();
  parsed.set(text, expression);
  return expression;
}

/** Every way to give the variables `(a Acceptor) (n Ballot)` a member of their sorts. */
export function assignments({ sorts }: Structure, variables: Expression): Assignment[] {
  return (variables as Expression[]).reduce<Assignment[]>(
    (all, variable) => {
      const [name, sort] = variable as [string, string];
      return all.flatMap((each) => (sorts[sort] ?? []).map((member) => ({ ...each, [name]: member })));
    },
    [{}],
  );
}

/** Evaluates a formula. Quantifiers bind their variables in `scope`, and restore it afterwards. */
type Evaluator = (structure: Structure, scope: Map<string, string>) => boolean;

const evaluators = new Map<Expression, Evaluator>();

function evaluatorOf(formula: Expression): Evaluator {
  const evaluator = evaluators.get(formula) ?? compile(formula);
  evaluators.set(formula, evaluator);
  return evaluator;
}

export function isTrue(structure: Structure, formula: Expression, given: Assignment = {}): boolean {
  return evaluatorOf(formula)(structure, new Map(Object.entries(given)));
}

function compile(formula: Expression): Evaluator {
  if (typeof formula === 'string') return () => formula === 'true';
  const [operator, ...operands] = formula as [string, ...Expression[]];
  if (operator === 'forall' || operator === 'exists')
    return (operands[0] as [string, string][]).reduceRight(
      (body, [variable, sort]) => quantify(operator, variable, sort, body),
      compile(operands[1] as Expression),
    );
  const parts = operands.map(compile);
  const [first, second, third] = parts as [Evaluator, Evaluator, Evaluator];
  const names = operands as string[];
  const valuesIn = (scope: Map<string, string>) => names.map((name) => scope.get(name) ?? name);
  switch (operator) {
    case 'and':
      return (structure, scope) => parts.every((part) => part(structure, scope));
    case 'or':
      return (structure, scope) => parts.some((part) => part(structure, scope));
    case 'not':
      return (structure, scope) => !first(structure, scope);
    case '=>':
      return (structure, scope) => !first(structure, scope) || second(structure, scope);
    case 'ite':
      return (structure, scope) => (first(structure, scope) ? second : third)(structure, scope);
    case '=':
      if (operands.some(Array.isArray))
        return (structure, scope) => first(structure, scope) === second(structure, scope);
      return (_, scope) => {
        const [left, right] = valuesIn(scope);
        return left === right;
      };
    default:
      return ({ relations }, scope) =>
        (relations[operator] as ReadonlySet<string>).has(tuple(...valuesIn(scope)));
  }
}

function quantify(
  quantifier: 'forall' | 'exists',
  variable: string,
  sort: string,
  body: Evaluator,
): Evaluator {
  return (structure, scope) => {
    const outer = scope.get(variable);
    const members = structure.sorts[sort] ?? [];
    const holdsFor = (member: string) => body(structure, scope.set(variable, member));
    const result = quantifier === 'forall' ? members.every(holdsFor) : members.some(holdsFor);
    if (outer === undefined) scope.delete(variable);
    else scope.set(variable, outer);
    return result;
  };
}

export const relation = (tuples: string[][]) => new Set(tuples.map((each) => tuple(...each)));

/** The relations after an action. */
export function next(
  theory: Theory,
  action: Action,
  before: Structure,
  way: Record<string, string>,
): Structure['relations'] {
  const changed = Object.entries(action.next).map(([name, formula]) => {
    const variables = parse(`(${theory.state[name]})`) as [string, string][];
    const tuples: string[][] = [];
    const definition = evaluatorOf(parse(formula));
    const collect: Evaluator = (_, scope) => {
      if (definition(before, scope))
        tuples.push(variables.map(([variable]) => scope.get(variable) as string));
      return true;
    };
    const collectAll = variables.reduceRight(
      (body, [variable, sort]) => quantify('forall', variable, sort, body),
      collect,
    );
    collectAll(before, new Map(Object.entries(way)));
    return [name, relation(tuples)];
  });
  return { ...before.relations, ...Object.fromEntries(changed) };
}
