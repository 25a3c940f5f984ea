/** The form in which theorem.ts states what is assumed and what is concluded. */
import type { Formula, Named } from './theory.ts';

export interface Statement {
  /** What the formula says, in Markdown. */
  readonly meaning: string;
  readonly formula: Formula;
}

/** An assumption without a formula is built into the way in which the proof runs the code. */
export interface Assumption extends Partial<Statement> {
  readonly meaning: string;
  /** The type of a client's event or message. The formula holds of each one, and names its fields as in `event.value`. */
  readonly received?: string;
}

/** A conclusion without one of these fields is about the history of a run, and so is a requirement of the model. */
export interface Conclusion extends Statement {
  /** The files of some roles. The formula holds of their states, and names a field as in `state.applied`. */
  readonly stateOf?: readonly string[];
  /** The type of a message. The formula holds of each one that is sent, and names a field as in `message.value`. */
  readonly sent?: string;
  /** The assumption that leads from slot `k` to the next. The formula holds for each `k` from 0, by induction. */
  readonly byInductionWith?: Statement;
}

export interface Theorem {
  /** The conclusions and the main conditions in a few words, with which a successful proof ends. */
  readonly summary: readonly string[];
  readonly conditions: string;
  /** The files of the roles. */
  readonly files: readonly string[];
  /** The meaning of each symbol that has no definition. */
  readonly vocabulary: Named<string>;
  /** Abbreviations, each under its name and parameters, such as `(chosen s v)`. */
  readonly definitions: Named<Statement>;
  readonly assumptions: Named<Assumption>;
  readonly conclusions: Named<Conclusion>;
}

/** Matches a term with at most two levels of parentheses. The solver refuses an abbreviation that is left unexpanded. */
const ARGUMENT = String.raw`\s+([^\s()]+|\((?:[^()]|\([^()]*\))*\))`;

/** Replaces the abbreviations in a formula. A definition may use those before it. */
export function expand({ definitions }: Pick<Theorem, 'definitions'>, formula: Formula): Formula {
  return Object.entries(definitions).reduceRight((text, [head, { formula: body }]) => {
    const [name, ...parameters] = head.slice(1, -1).split(' ');
    return text.replace(
      new RegExp(`\\(${name}${ARGUMENT.repeat(parameters.length)}\\)`, 'g'),
      (_, ...terms) => {
        const bindings = parameters.map((parameter, index) => `(${parameter} ${terms[index]})`);
        return `(let (${bindings.join(' ')}) ${body})`;
      },
    );
  }, formula);
}

/** Returns the conclusions that the proof of the model must establish. */
export function listRequirements(theorem: Theorem): Named<Formula> {
  const aboutHistory = Object.entries(theorem.conclusions).filter(
    ([, { stateOf, sent, byInductionWith }]) => !stateOf && !sent && !byInductionWith,
  );
  return Object.fromEntries(aboutHistory.map(([name, { formula }]) => [name, expand(theorem, formula)]));
}
