/**
 * Lets a joint step of this package declare that it consists of independent parts.
 *
 * The checker tabulates a joint step for each combination of views. A `gather` of four message types sees all four in
 * each view, so nearly every state would bring a new combination. Each type alone has few combinations.
 *
 * The declarations are marks on functions, so they are lost if a user replaces the function of which they are true.
 * `Symbol.for` lets a design and the command come from different copies of this package.
 */

/**
 * A *part* of a joint step reads a part of each view. The events for the whole views are the events for the first
 * part's views, followed by those for the second part's views, and so on. No two parts offer the same event.
 */
export interface JointStepPart {
  /** The name of the part, which is unique within its joint step. */
  readonly name: string;
  readonly select: (view: unknown) => unknown;
}

const PARTS = Symbol.for('synod: the parts of a joint step');
const KEEPS_PARTS = Symbol.for('synod: the renaming keeps the parts of joint steps');

/** Marks the function `events` of a joint step with the parts of that step. */
export const markParts = <F extends object>(events: F, parts: readonly JointStepPart[]): F =>
  Object.assign(events, { [PARTS]: parts });

export const readParts = (events: object) => (events as { [PARTS]?: readonly JointStepPart[] })[PARTS];

/** Marks a `rename` under which each part of a joint step becomes the part of the same name in the renamed step. */
export const markKeepsParts = <F extends object>(rename: F): F =>
  Object.assign(rename, { [KEEPS_PARTS]: true });

export const keepsParts = (rename: object): boolean => KEEPS_PARTS in rename;
