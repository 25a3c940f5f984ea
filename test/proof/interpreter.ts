/**
 * Runs the actions of a theory on a database of facts. structure.ts tries all values of all variables, which is
 * too slow for hundreds of slots. This interpreter works like Prolog instead: it reads a conjunction from left
 * to right, and takes the values of a variable from the facts of the first relation that mentions it.
 */
import type { Formula, Theory } from '../../spec/verification/proofs/theory.ts';
import { type Expression, parse } from './structure.ts';

export type Term = string | number;
export type Arguments = Readonly<Record<string, Term>>;

export interface Universe {
  /** The elements of each sort that a formula has to enumerate. */
  readonly sorts: Readonly<Record<string, readonly Term[]>>;
  /** The relations that are computed instead of stored. */
  readonly computed: Readonly<Record<string, (...terms: never[]) => boolean>>;
}

/** A set of facts. A fact is a path: the name of a relation, and then its arguments. */
type Trie = Map<Term, Trie>;

interface Variable {
  readonly sort: string;
  value: Term | undefined;
}
type Scope = Readonly<Record<string, Variable>>;

/** Calls `found` for each way to make a formula true, until a call returns true. Returns whether one did. */
type Search = (found: () => boolean) => boolean;

const stop = () => true;

const declare = (list: Expression): Scope =>
  Object.fromEntries((list as string[][]).map(([name, sort]) => [name, { sort, value: undefined }]));

const namesIn = (formula: Expression): string[] =>
  typeof formula === 'string' ? [formula] : formula.flatMap(namesIn);

function withValue(variable: Variable, value: Term | undefined, found: () => boolean): boolean {
  variable.value = value;
  const result = found();
  variable.value = undefined;
  return result;
}

function removePath(trie: Trie, [first, ...rest]: readonly Term[]): void {
  const child = trie.get(first as Term);
  if (child && rest.length > 0) removePath(child, rest);
  if (child?.size === 0) trie.delete(first as Term);
}

function listPaths(trie: Trie, prefix: Term[] = [], paths: Term[][] = []): Term[][] {
  for (const [term, child] of trie)
    if (child.size === 0) paths.push([...prefix, term]);
    else listPaths(child, [...prefix, term], paths);
  return paths;
}

export class Interpreter {
  private readonly facts: Trie = new Map();
  private readonly universe: Universe;
  private readonly constants: Scope;
  private readonly actions = new Map<string, (given: Arguments) => boolean>();
  /** The inverse of each change since the start of the innermost `tentatively`. */
  private undoLog: (() => void)[] | undefined;

  constructor(theory: Theory, universe: Universe) {
    this.universe = universe;
    this.constants = declare(parse(`(${theory.constants})`));
    for (const [name, constant] of Object.entries(this.constants)) constant.value = name;
    for (const action of theory.actions) this.actions.set(action.name, this.compileAction(theory, action));
  }

  /** Returns whether some fact begins with these terms. */
  has(...prefix: Term[]): boolean {
    return this.find(prefix) !== undefined;
  }

  /** Returns the rest of each fact that begins with these terms. */
  list(...prefix: Term[]): Term[][] {
    return listPaths(this.find(prefix) ?? new Map());
  }

  add(...fact: Term[]): void {
    if (this.undoLog && !this.has(...fact)) this.undoLog.push(() => removePath(this.facts, fact));
    let trie = this.facts;
    for (const term of fact) {
      if (!trie.has(term)) trie.set(term, new Map());
      trie = trie.get(term) as Trie;
    }
  }

  /**
   * Takes an action if its guards hold for some values of the parameters that are not given. Returns whether
   * the action was taken.
   */
  take(action: string, given: Arguments): boolean {
    return this.actions.get(action)?.(given) ?? false;
  }

  holds(formula: Formula): boolean {
    return this.compile(parse(formula), this.constants)(stop);
  }

  /** Calls `explore`, and then takes back all its changes. */
  tentatively(explore: () => void): void {
    const outer = this.undoLog;
    const inner: (() => void)[] = [];
    this.undoLog = inner;
    explore();
    this.undoLog = undefined;
    for (const undo of inner.reverse()) undo();
    this.undoLog = outer;
  }

  private find(prefix: readonly Term[]): Trie | undefined {
    let trie: Trie | undefined = this.facts;
    for (const term of prefix) trie = trie?.get(term);
    return trie;
  }

  private compileAction(theory: Theory, action: Theory['actions'][number]) {
    const parameters = declare(parse(`(${action.parameters})`));
    const entries = Object.entries(parameters);
    const scope = { ...this.constants, ...parameters };
    const guard = this.compile(['and', ...action.guard.map(parse)], scope);
    const effects = Object.entries(action.next).map(([name, formula]) =>
      this.compileEffect(name, declare(parse(`(${theory.state[name]})`)), parse(formula), scope),
    );
    return (given: Arguments) => {
      const apply = () => {
        // All effects read the old state, so all are computed before any is applied.
        for (const { removed, added } of effects.map((effect) => effect())) {
          for (const fact of removed) {
            removePath(this.facts, fact);
            this.undoLog?.push(() => this.add(...fact));
          }
          for (const fact of added) this.add(...fact);
        }
        return true;
      };
      for (const [name, parameter] of entries) parameter.value = given[name];
      return guard(() => this.enumerate(Object.values(parameters), apply));
    };
  }

  /** Returns a function that lists the facts which a definition `(or OLD NEW)` or `(ite WHERE NEW OLD)` changes. */
  private compileEffect(name: string, own: Scope, definition: Expression, scope: Scope) {
    const old = [name, ...Object.keys(own)];
    const [operator, first, second, third] = definition as [string, Expression, Expression, Expression?];
    const grows = operator === 'or' && `${first}` === `${old}` && third === undefined;
    if (!grows && !(operator === 'ite' && `${third}` === `${old}`))
      throw new Error(`the effect on ${name}: expected (or OLD NEW) or (ite WHERE NEW OLD)`);
    const removals = this.compile(grows ? 'false' : ['and', first, old], { ...scope, ...own });
    const additions = this.compile(grows ? second : ['and', first, second], { ...scope, ...own });
    const variables = Object.values(own);
    const collect = (search: Search) => {
      const facts: Term[][] = [];
      const record = () => {
        facts.push([name, ...variables.map(({ value }) => value as Term)]);
        return false;
      };
      search(() => this.enumerate(variables, record));
      return facts;
    };
    return () => ({ removed: collect(removals), added: collect(additions) });
  }

  /** Tries all values of the variables that have no value yet. */
  private enumerate(variables: readonly Variable[], found: () => boolean): boolean {
    const open = variables.find(({ value }) => value === undefined);
    if (!open) return found();
    const elements = this.universe.sorts[open.sort];
    if (!elements) throw new Error(`the sort ${open.sort} cannot be enumerated`);
    return elements.some((value) => withValue(open, value, () => this.enumerate(variables, found)));
  }

  private compile(formula: Expression, scope: Scope): Search {
    if (typeof formula === 'string') return (found) => formula === 'true' && found();
    const [operator, ...operands] = formula as [string, ...Expression[]];
    const [first, second] = operands as [Expression, Expression];
    const compileOperands = () => operands.map((operand) => this.compile(operand, scope));
    const variables = namesIn(operands).flatMap((name) => scope[name] ?? []);
    /** Turns a test that needs the values of all variables into a search. */
    const filter =
      (test: () => boolean): Search =>
      (found) =>
        this.enumerate(variables, () => test() && found());
    switch (operator) {
      case 'and':
        return compileOperands().reduceRight<Search>(
          (rest, part) => (found) => part(() => rest(found)),
          (found) => found(),
        );
      case 'or': {
        const parts = compileOperands();
        return (found) => parts.some((part) => part(found));
      }
      case '=>':
        return this.compile(['or', ['not', first], second], scope);
      case 'not': {
        const negated = this.compile(first, scope);
        return filter(() => !negated(stop));
      }
      case 'exists': {
        const body = this.compile(second, { ...scope, ...declare(first) });
        // One witness is enough, unless the search also has to find the values of outer variables.
        return (found) =>
          variables.every(({ value }) => value !== undefined) ? body(stop) && found() : body(found);
      }
      case 'forall': {
        const [premise, conclusion] = (second[0] === '=>' ? second.slice(1) : ['true', second]) as [
          Expression,
          Expression,
        ];
        return this.compile(['not', ['exists', first, ['and', premise, ['not', conclusion]]]], scope);
      }
    }
    if (!operands.every((operand) => typeof operand === 'string' && operand in scope))
      throw new Error(`${operator}: ${operands}: expected variables or constants`);
    if (operator === '=') {
      const [left, right] = variables as [Variable, Variable];
      const compare = filter(() => left.value === right.value);
      return (found) =>
        left.value === undefined && right.value !== undefined
          ? withValue(left, right.value, found)
          : compare(found);
    }
    const computed = this.universe.computed[operator];
    if (computed) return filter(() => computed(...variables.map(({ value }) => value as never)));
    return (found) => match(this.facts.get(operator), variables, 0, found);
  }
}

/** Finds the facts of a relation that agree with the variables from `index` on. */
function match(
  trie: Trie | undefined,
  variables: readonly Variable[],
  index: number,
  found: () => boolean,
): boolean {
  if (!trie) return false;
  const variable = variables[index];
  if (!variable) return found();
  if (variable.value !== undefined) return match(trie.get(variable.value), variables, index + 1, found);
  for (const [value, child] of trie)
    if (withValue(variable, value, () => match(child, variables, index + 1, found))) return true;
  return false;
}
