import type { Moment } from '../../../src/runs/stepping.ts';
import type { AnySystem } from '../../../src/systems/registry.ts';

/** What the explorer says about a property at a moment of a run. */
interface Status {
  readonly tone: 'violated' | 'holds' | 'silent';
  readonly mark: string;
  readonly remark: string;
}

/** A moment decides only the properties of one state or one local step, so no other property gets a ✓. */
export function statusOf(
  property: AnySystem['properties'][number],
  violations: Moment['violations'],
): Status {
  const facts = violations[property.name];
  if (facts !== undefined) return { tone: 'violated', mark: '✗', remark: `is violated: ${facts}` };
  const { alwaysReachable, eventually, finalStates, globalStep, possibleRun } = property;
  if (alwaysReachable) return undecided('is about all that can follow, which is not checked here');
  if (eventually || finalStates || globalStep || possibleRun)
    return undecided('is about more than this state, and is not checked here');
  return { tone: 'holds', mark: '✓', remark: '' };
}

const undecided = (remark: string): Status => ({ tone: 'silent', mark: '–', remark });
