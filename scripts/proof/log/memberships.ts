/**
 * Which acceptors the chosen log gives to each slot. An *era* is named by the slot of a change that takes effect, or
 * by 0 for the initial acceptors.
 */
import { logTheorem } from '../../../spec/verification/proofs/theorem.ts';
import type { Formula } from '../../../spec/verification/proofs/theory.ts';
import { get } from '../protocol.ts';
import type { Claims, Paths } from '../translator/paths.ts';
import { and, equals, implies } from '../translator/terms.ts';
import { type List, tokenOf } from '../translator/values.ts';
import { hasSlot, isChosen, slotOf } from './chosen.ts';

/** The fields of a change besides its slot. The rules only pass them on. */
export const CHANGE_FIELDS = ['acceptors', 'after', 'about'] as const;

export const MEMBERSHIP_SYMBOLS = {
  /** The settings `changesAfter` and `window`. */
  alpha: '() Int',
  window: '() Int',
  /** The results of `changesIn` and `encodeChange`. */
  'is-change': '(Value) Bool',
  'acceptors-of': '(Value) Int',
  'after-of': '(Value) Int',
  'about-of': '(Value) Int',
  encode: '(Int Int Int) Value',
  /** The era that a change names in its field `after`. */
  replaces: '(Value) Slot',
  /** The membership that a change in a slot creates, and the inverse. */
  created: '(Slot Value) Membership',
  'created-in': '(Membership) Slot',
  'is-era': '(Slot) Bool',
  /** The era of a slot. */
  since: '(Slot) Slot',
  /** The initial membership for 0, and otherwise the membership that the change in that slot of `log` creates. */
  membership: '(Slot) Membership',
};

export const WINDOW_FITS_INTO_DELAY: Formula =
  logTheorem.assumptions['the window fits into the delay'].formula;

export const membershipOf = (slot: Formula): Formula => `(membership (since ${slot}))`;

/** The model's relations about changes. */
export const CHANGE_DEFINITIONS = {
  early: '(define-fun early ((s Slot)) Bool (<= s alpha))',
  follows:
    '(define-fun follows ((s Slot) (p Slot) (t Slot)) Bool (and (> s alpha) (= p (- s 1)) (= t (- s alpha))))',
  yields: `(define-fun yields ((c Membership) (t Slot) (v Value) (d Membership)) Bool
    (= d (ite (and (is-change v) (= (replaces v) (created-in c))) (created t v) c)))`,
};

/** Defines the era of slot s from that of slot s - 1. */
export const DEFINE_ERA: Formula = `(let ((t (- s alpha)) (previous (since (- s 1)))) (and
  (= (created-in (membership previous)) previous)
  (= (membership 0) initial)
  (is-era 0)
  (forall ((e Slot)) (=> (is-era e) (>= e 0)))
  (ite (<= t 0) (= (since s) 0) (and
    (= (is-era t) (and (is-change (log-at t)) (= (replaces (log-at t)) previous)))
    (= (membership t) (created t (log-at t)))
    (= (since s) (ite (is-era t) t previous))))))`;

const isInForce = (s: Formula): Formula =>
  `(and (is-era (since ${s})) (>= (since ${s}) 0) (or (= (since ${s}) 0) (<= (+ (since ${s}) alpha) ${s})))`;
const isNoLater = (s: Formula): Formula => `(=> (and (is-era t) (<= (+ t alpha) ${s})) (<= t (since ${s})))`;
const isLatestEra = (s: Formula): Formula => and(isInForce(s), `(forall ((t Slot)) ${isNoLater(s)})`);

/** A slot belongs to the latest era that is in force there. The patterns tell the solver when to use this fact. */
export const ERAS: Formula = `(and
  (forall ((s Slot)) (! ${isInForce('s')} :pattern ((since s))))
  (forall ((s Slot) (t Slot)) (! ${isNoLater('s')} :pattern ((since s) (is-era t)))))`;

/** The start and the step of the induction that gives `ERAS`. */
export const ERA_LEMMAS: Claims = {
  'a slot belongs to the latest era in force': `(forall ((s Slot))
    (=> (and ${DEFINE_ERA} (or (<= s alpha) ${isLatestEra('(- s 1)')})) ${isLatestEra('s')}))`,
};

export const GHOST_HAS_DERIVED: Formula = `(forall ((s Slot))
  (! (=> (<= s (+ frontier alpha)) (members s ${membershipOf('s')})) :pattern ((since s))))`;

/** A replica that installs a snapshot encodes each change anew. */
export const reencode = (value: Formula): Formula =>
  `(encode ${CHANGE_FIELDS.map((name) => `(${name}-of ${value})`).join(' ')})`;

const keepsFields = CHANGE_FIELDS.map((name) => equals(`(${name}-of ${reencode('v')})`, `(${name}-of v)`));

/** This fact about `changesIn` and `encodeChange` is trusted. */
export const REENCODING_KEEPS_A_CHANGE: Formula = `(forall ((v Value))
  (! (=> (is-change v) ${and(`(is-change ${reencode('v')})`, ...keepsFields)}) :pattern (${reencode('v')})))`;

/** Says that a slot is chosen, and that the list has an entry for the slot if its value is a change. */
export const knowsChangeIn =
  (entries: List, paths: Paths) =>
  (slot: Formula): Formula =>
    and(isChosen(slot), implies(`(is-change (log-at ${slot}))`, hasSlot(entries, slot, paths)));

export const areChosenChanges = (changes: List, paths: Paths): Formula =>
  paths.every(changes, (change) => {
    const value = `(log-at ${slotOf(change)})`;
    const hasFields = CHANGE_FIELDS.map((name) =>
      equals(tokenOf(get(change, name)), `(${name}-of ${value})`),
    );
    return and(isChosen(slotOf(change)), `(is-change ${value})`, ...hasFields);
  });
