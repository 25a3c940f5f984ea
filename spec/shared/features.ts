/** The optional parts of the built-in systems. A user asks for a part's requirements by switching the part on. */

type Configuration = Readonly<Record<string, unknown>>;

interface Feature {
  readonly option: string;
  /** By default, a feature is on if its option has a true value. */
  readonly isOn?: (configuration: Configuration) => boolean;
  /** A bound that no run uses up is no reason for a warning. */
  readonly isBound?: true;
  readonly requirements: readonly string[];
}

const isTimely = ({ election }: Configuration): boolean => election === 'timely';

const hasIndexReads = ({ clients, reads }: Configuration): boolean =>
  reads === 'index' && typeof clients === 'string' && clients.includes('r');

const LOG_FEATURES: readonly Feature[] = [
  { option: 'nacks', requirements: ['above-refusal', 'refusal-justified', 'refusal-deposes'] },
  {
    option: 'window',
    isBound: true,
    requirements: ['within-window', 'known-is-chosen', 'decisions-known', 'decisions-announced'],
  },
  { option: 'catchUp', requirements: ['answer-suffices', 'applied-in-reach'] },
  { option: 'clients', requirements: ['one-reply', 'linearizable'] },
  { option: 'reads', isOn: hasIndexReads, requirements: ['reads-served', 'reads-remembered'] },
  { option: 'election', requirements: ['follows-highest', 'clock-heeded', 'wait-bounded'] },
  { option: 'election timely', isOn: isTimely, requirements: ['decision-in-reach'] },
  { option: 'reconfigure', requirements: ['removed-cannot-disturb', 'read-after-change'] },
];

export const FEATURES_BY_SYSTEM: ReadonlyMap<string, readonly Feature[]> = new Map([
  ['paxos', [{ option: 'distinguishedProposer', requirements: ['eventually-chosen'] }]],
  ['multi-paxos', LOG_FEATURES],
  ['plain-multi-paxos', LOG_FEATURES],
  [
    'raft',
    [
      { option: 'election timely', isOn: isTimely, requirements: ['eventually-committed'] },
      { option: 'preVote', requirements: ['term-pre-voted'] },
      { option: 'queries', requirements: ['fresh-reads'] },
    ],
  ],
]);

export const isFeatureOn = ({ option, isOn }: Feature, configuration: Configuration): boolean =>
  isOn?.(configuration) ?? Boolean(configuration[option]);

/** Returns the field `requirementsByOption` of a built-in system. */
export function listFeatures(
  system: string,
  configuration: Configuration,
): Record<string, readonly string[]> {
  const enabled =
    FEATURES_BY_SYSTEM.get(system)?.filter(
      (feature) => !feature.isBound && isFeatureOn(feature, configuration),
    ) ?? [];
  return Object.fromEntries(enabled.map(({ option, requirements }) => [option, requirements]));
}
