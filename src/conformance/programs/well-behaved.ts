/**
 * The name of the property that a finding violates. As a violation, a finding gets a shortest counterexample.
 */
export const WELL_BEHAVED_PROPERTY = 'well-behaved';
export const WELL_BEHAVED = {
  name: WELL_BEHAVED_PROPERTY,
  kind: 'requirement',
  statement:
    'An external program responds to every call in time and in the agreed format, and gives the same response when a call is repeated.',
} as const;
