/** Collects the obligations of one role, and holds the formulas that they share. ../obligations.ts has the notation. */
import type { Action, Formula } from '../../../spec/verification/proofs/theory.ts';
import { isSorted, sortedLists } from '../log/stand-ins.ts';
import { get, getList, type Protocol, type RoleProof } from '../protocol.ts';
import { RoleCode, type Step } from '../role-code.ts';
import { findClientAssumption } from '../theorem-claims.ts';
import type { Claims, Paths } from '../translator/paths.ts';
import { createArbitrary } from '../translator/schemas.ts';
import type { ReadFile } from '../translator/source.ts';
import { not } from '../translator/terms.ts';
import type { Value } from '../translator/values.ts';
import { refuseSymbols } from './formulas.ts';

export interface Obligation {
  /** What the claim is about, such as "rule 2b, given accept" or "a crash". */
  readonly subject: string;
  readonly claim: string;
  /** Definitions in SMT-LIB, followed by assertions that are unsatisfiable if the claim holds. */
  readonly lines: readonly string[];
  /** The values to show in a counterexample. */
  readonly inputs: Readonly<Record<string, Value>>;
  /** The file to update if the claim fails, unless that is the description of the role. */
  readonly file?: string | undefined;
}

/** The question whether a path of a rule is possible. Its assertions are unsatisfiable if the path is dead. */
export interface PathQuestion extends Omit<Obligation, 'claim'> {
  readonly rule: string;
  readonly step: Step;
  /** What the claims about the path assume, besides the path's own condition. */
  readonly assumptions: readonly Formula[];
}

/** What the claims about one subject share. Each claim may assume the formulas in `given`. */
export interface Premises {
  readonly subject: string;
  readonly given: readonly Formula[];
  readonly definitions?: readonly string[];
  readonly inputs?: Obligation['inputs'];
  readonly file?: string;
}

export class Obligations {
  readonly claims: Obligation[] = [];
  readonly questions: PathQuestion[] = [];
  readonly rules: readonly string[];
  readonly code: RoleCode;
  readonly protocol: Protocol;
  /** The definition of the model's relation `below`. */
  readonly order: Formula;
  readonly role: RoleProof;
  readonly paths: Paths;
  /** An arbitrary state of the actor. */
  readonly state: Value;
  /** The part of the model's invariant that the claims use. */
  readonly conjuncts: readonly Formula[];
  /** What holds before every step, whatever the actor's state is. */
  readonly background: readonly Formula[];
  /** The facts that each step must keep: `alwaysHolds`, and the coupling of the actor's state. */
  readonly inductionHypothesis: readonly Formula[];

  /** @throws Unsupported if the role's code is outside the subset */
  constructor(protocol: Protocol, role: RoleProof, read: ReadFile) {
    this.protocol = protocol;
    this.role = role;
    this.code = new RoleCode(role, read);
    this.paths = this.code.paths;
    this.rules = this.code.listRules();
    this.order = this.code.defineOrder();
    this.state = createArbitrary(this.paths, this.code.getSchema('state'), 'state');
    if (role.sortedField) sortedLists.add(get(this.state, role.sortedField));
    this.inductionHypothesis = [protocol.alwaysHolds, ...Object.values(this.couple(this.state))];
    this.conjuncts = protocol.usedConjuncts.map((name) => protocol.theory.invariant[name] as Formula);
    this.background = [...this.conjuncts, ...(role.background ?? [])];
  }

  /** Returns the parts of Coupled(state), by their names. */
  couple(state: Value): Claims {
    const { paths, role } = this;
    const claims = role.couple(state, paths);
    refuseSymbols('a coupling', Object.values(claims), this.protocol.changingSymbols);
    if (!role.sortedField) return claims;
    return {
      ...claims,
      [`\`${role.sortedField}\` is sorted by slot`]: `${isSorted(getList(state, role.sortedField))}`,
    };
  }

  /** Returns Justified(message). For the message of a client, that is an assumption of the theorem. */
  isJustified(message: Value): Formula {
    const { paths, protocol } = this;
    return findClientAssumption(protocol.theorem, message, paths) ?? protocol.isJustified(message, paths);
  }

  /** Adds the obligation `given ⇒ claim` for each claim. The solver must refute `given ∧ ¬claim`. */
  add({ subject, given, definitions = [], inputs = {}, file }: Premises, claims: Claims): void {
    for (const [claim, formula] of Object.entries(claims)) {
      const lines = [...definitions, ...[...given, not(formula)].map((fact) => `(assert ${fact})`)];
      if (formula !== 'true') this.claims.push({ subject, claim, lines, inputs, file });
    }
  }

  /** Adds the goals that the translator has recorded since the last call, such as the precondition of a contract. */
  addTranslatorGoals(premises: Premises): void {
    for (const { claim, conclusion, formula, lemma } of this.paths.goals.splice(0)) {
      if (lemma) this.add({ subject: lemma, given: this.background }, { [claim]: formula });
      else if (!this.paths.isAmong(conclusion, premises.given)) this.add(premises, { [claim]: formula });
    }
  }

  /** Defines the primed relations. */
  defineNext(next: Action['next']): string[] {
    const { state } = this.protocol.theory;
    return Object.entries(next).map(
      ([name, formula]) => `(define-fun ${name}+ (${state[name]}) Bool ${formula})`,
    );
  }
}
