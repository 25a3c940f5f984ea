/**
 * Marks a cache, or a function with caches, whose contents never change a result. The checker would otherwise take it for hidden state of the system
 * that a user builds from this specification. model-check/purity/own-code.ts defines the mark.
 */
export const asCache = <T extends object>(cache: T): T =>
  Object.defineProperty(cache, Symbol.for('synod.standsFor'), { value: [] });
