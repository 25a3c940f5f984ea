/**
 * A *contract* says what a function requires and ensures. It is proved of the function once, and then stands for
 * each call, even a recursive one. A contract does not say that the function returns.
 */
import type { Library, SummarizeLoop } from './library.ts';
import { call } from './operators.ts';
import type { Claims, Paths } from './paths.ts';
import { conforms, createArbitrary } from './schemas.ts';
import { and, type Term } from './terms.ts';
import { type List, list, native, Outdated, type Schema, single, type Value } from './values.ts';

export interface Contract {
  /** A `constant` parameter must get the same value in every call. */
  readonly parameters: readonly (Schema | 'constant')[];
  readonly result: Schema;
  requires?(...args: Value[]): Claims;
  ensures(result: Value, ...args: Value[]): Claims;
  readonly loop?: LoopInvariant;
}

/** The invariant of the function's `reduce`, which must hold for any order and any repetition of the elements. */
interface LoopInvariant {
  readonly accumulator: Schema;
  holds(accumulator: Value, seen: List, ...args: Value[]): Claims;
  /** Returns the index at which the next iteration needs the program's recursive definition. */
  unfoldAt?(accumulator: Value): Term;
}

interface Translator {
  readonly paths: Paths;
  readonly library: Library;
  readonly options: { readonly unfoldDefinition?: (index: Term) => Term };
}

interface SourceFunction {
  readonly name: string;
  readonly value: Value;
  /** Runs a computation, and names the function as the place of a refusal. */
  locateHere(run: () => void): void;
}

/** `createContract` is called late, because a contract may read the schemas of modules that are still loading. */
export function replaceByContract(
  translator: Translator,
  source: SourceFunction,
  createContract: () => Contract,
): Value {
  const { paths } = translator;
  let firstArgs: Value[] | undefined;
  return native((...args) => {
    const contract = createContract();
    const fits = (schema: Schema | 'constant', index: number) =>
      schema === 'constant'
        ? args[index] === (firstArgs ?? args)[index]
        : conforms(args[index] as Value, schema);
    if (args.length !== contract.parameters.length || !contract.parameters.every(fits))
      throw new Outdated(`arguments that the contract of ${source.name} does not allow`);
    if (!firstArgs) {
      firstArgs = args;
      source.locateHere(() =>
        paths.exploreLemma(`the function ${source.name}`, () =>
          addContractGoals(translator, source.value, contract, args),
        ),
      );
    }
    paths.addGoals(contract.requires?.(...args) ?? {});
    return assumeSome(paths, contract.result, (result) => contract.ensures(result, ...args));
  });
}

function addContractGoals(
  translator: Translator,
  code: Value,
  contract: Contract,
  firstArgs: readonly Value[],
): void {
  const { paths, library } = translator;
  const args = contract.parameters.map((schema, index) =>
    schema === 'constant' ? (firstArgs[index] as Value) : createArbitrary(paths, schema, 'argument'),
  );
  paths.assume(and(...Object.values(contract.requires?.(...args) ?? {})));
  const outerLoop = library.contractLoop;
  library.contractLoop = contract.loop && summarizeByInvariant(translator, contract.loop, args);
  paths.addGoals(contract.ensures(checkType(call(code, ...args), contract.result), ...args));
  library.contractLoop = outerLoop;
}

function summarizeByInvariant(
  { paths, library, options }: Translator,
  loop: LoopInvariant,
  args: readonly Value[],
): SummarizeLoop {
  const holds = (value: Value, seen: List) => loop.holds(checkType(value, loop.accumulator), seen, ...args);
  return (elements, step, start) => {
    paths.addGoals(holds(start, list([])));
    paths.explore(() => {
      const [seen, next] = [library.takeSome(elements), library.pickAny(elements)];
      const before = assumeSome(paths, loop.accumulator, (value) => holds(value, seen));
      const index = loop.unfoldAt?.(before);
      if (index && options.unfoldDefinition) paths.assume(options.unfoldDefinition(index));
      paths.addGoals(holds(call(step, before, next), list([...seen.parts, single(next)])));
    });
    return assumeSome(paths, loop.accumulator, (value) => holds(value, elements));
  };
}

/** Returns a value of the schema, of which only the claims are known. */
function assumeSome(paths: Paths, schema: Schema, describe: (value: Value) => Claims): Value {
  const value = createArbitrary(paths, schema, 'result');
  paths.assume(and(...Object.values(describe(value))));
  return value;
}

function checkType(value: Value, schema: Schema): Value {
  if (!conforms(value, schema)) throw new Outdated('a value of another type than the contract says');
  return value;
}
