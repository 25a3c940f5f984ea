/**
 * The bounds of `synod check` if the user gives none. The defaults of the single bounds leave out learners, replicas and
 * crashes, and a proposer has to choose between two reported votes only in a third ballot.
 */
export const RECOMMENDED_BOUNDS = new Map<unknown, Record<string, number | number[]>>([
  ['paxos', { ballots: [1, 2], learners: 1, crashes: 1 }],
  ['multi-paxos', { replicas: 1, crashes: 1 }],
]);

/** Returns the flags of the recommended bounds, or an empty text if the system has none. */
export const formatRecommendedBounds = (system: string): string =>
  Object.entries(RECOMMENDED_BOUNDS.get(system) ?? {})
    .map(([name, value]) => `--${name} ${value}`)
    .join(' ');

export const RECOMMENDED_PAXOS_BOUNDS = formatRecommendedBounds('paxos');
