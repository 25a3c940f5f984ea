/** What the two kinds of server share of the property `recovers`. Each kind has its own schedule for a new command. */
import type {
  Counterexample,
  Envelope,
  FailedEnding,
  WalkEnding,
  Warning,
  WarningPolicy,
} from '../../../model-check/internal.ts';

export const RECOVERS = {
  name: 'recovers',
  kind: 'requirement',
  statement:
    'After the faults, every server of a connected majority decides a new command, and their leader answers a read.',
} as const;

/**
 * What the walks do at a stall that the wrapper may cause. They end there with a warning, or give that warning and look
 * on for violations, or ignore such stalls.
 */
export type StallPolicy = 'end' | 'warn' | 'ignore';

/** The walks end at a stall only if its warning fails the check. */
export function chooseStallPolicy({ acceptedWarnings, strict = true }: WarningPolicy): StallPolicy {
  if (acceptedWarnings?.includes('no-recovery')) return 'ignore';
  return strict ? 'end' : 'warn';
}

/** How a kind of server ends its walks. */
export interface Endings<S, M extends Envelope, E> {
  /** Finds every stall, and gives a `doubt` to those that the wrapper may cause. */
  readonly recovery: WalkEnding<S, M, E>;
  readonly doubtsEveryStall: boolean;
  /** Replaces `recovery` if no stall would be reported. */
  readonly unjudged?: WalkEnding<S, M, E>;
}

/**
 * Returns the ending that checks `recovers`, or undefined if no stall would be reported.
 *
 * @param isSelected whether the user has asked for the property, which makes every stall a violation
 */
export function chooseRecovery<S, M extends Envelope, E>(
  { recovery, doubtsEveryStall }: Endings<S, M, E>,
  isSelected: boolean,
  policy: StallPolicy,
): WalkEnding<S, M, E> | undefined {
  if (isSelected)
    return mapStalls(recovery, ({ recovery: { doubt: _, ...sure }, ...stall }) => ({
      ...stall,
      recovery: sure,
    }));
  if (policy !== 'ignore') return recovery;
  return doubtsEveryStall
    ? undefined
    : mapStalls(recovery, (stall) => (stall.recovery.doubt ? undefined : stall));
}

function mapStalls<S, M extends Envelope, E>(
  { property, finish, finishBriefly }: WalkEnding<S, M, E>,
  change: (stall: FailedEnding) => FailedEnding | undefined,
): WalkEnding<S, M, E> {
  const map =
    (take: typeof finish): typeof finish =>
    async (run, random) => {
      const stall = await take(run, random);
      return stall && change(stall);
    };
  return { property, finish: map(finish), ...(finishBriefly && { finishBriefly: map(finishBriefly) }) };
}

export const withDoubt = (stall: FailedEnding, doubt: string | undefined): FailedEnding =>
  doubt === undefined ? stall : { ...stall, recovery: { ...stall.recovery, doubt } };

export const warnOfStall = ({ facts, recovery }: Counterexample): Warning => ({
  name: 'no-recovery',
  text: `${facts}. Either the server has a bug, or ${recovery?.doubt}`,
});
