/**
 * A program may rely on the bounds that the user has fixed, so every search must have them. This file puts a small
 * search into the user's cluster.
 */
import { logTopologyOf } from '../../../spec/index.ts';
import { numberedNames } from '../../../spec/model/configuration.ts';
import { Choices } from '../../../spec/verification/random/choices.ts';
import { withoutUndefined } from '../../support/collections.ts';
import { isForSingleActor } from '../../systems/assignment.ts';
import { type Configuration, createScenario, type Scenario } from './scenario.ts';
import { withOptionalFields } from './setup/setup.ts';
import type { RoleCommands } from './startup.ts';
import { type ClusterOptions, chooseBareQuorum, chooseCluster } from './walks/cluster.ts';

/** With more acceptors, a search with nacks has many millions of states. */
const MAX_ACCEPTORS_WITH_NACKS = 5;

/** An acceptor is told neither the other acceptors nor the quorums, so it cannot notice that they differ. */
const seesAcceptors = (commands: RoleCommands): boolean =>
  Object.keys(commands).some((role) => !role.endsWith('acceptor'));

const countProposers = (bounds: Configuration): number =>
  'leaders' in bounds ? bounds.leaders : bounds.proposers;

/** Returns whether the bounds of a search allow for `enlargeToFixedBounds`. */
export function canEnlarge(
  bounds: Configuration,
  { fixed }: ClusterOptions,
  commands: RoleCommands,
): boolean {
  const { acceptors = bounds.acceptors, quorums, crashes = bounds.crashes, nacks = bounds.nacks } = fixed;
  const hasOtherQuorums = quorums !== undefined || bounds.acceptors !== acceptors;
  const isTooLarge = bounds.acceptors > 1 || (bounds.nacks && acceptors > MAX_ACCEPTORS_WITH_NACKS);
  if (hasOtherQuorums && isTooLarge && seesAcceptors(commands)) return false;
  const hasTooManyProposers = countProposers(bounds) > (fixed.proposers ?? fixed.leaders ?? Infinity);
  const hasSameFaults = bounds.crashes === crashes && bounds.nacks === nacks;
  return bounds.acceptors <= acceptors && !hasTooManyProposers && hasSameFaults;
}

/** A command such as `a3=./new` needs a search that has this actor. */
export function hasNamedActors({ setup }: Scenario, commands: RoleCommands): boolean {
  const singleActors = Object.values(commands).flat().filter(isForSingleActor);
  return singleActors.every((value) => setup.selves.some(({ id }) => value.startsWith(`${id}=`)));
}

/** Gives each proposer one quorum of the user's cluster. If the small search has several quorums, rivals get different ones. */
function assignQuorums(
  proposers: readonly string[],
  small: Configuration,
  options: ClusterOptions,
): Record<string, readonly string[]> {
  // Without random numbers, `Choices` always takes the first option.
  const choose = new Choices([]);
  const { quorums } = chooseCluster(choose, options);
  const first = chooseBareQuorum(choose, { quorums });
  let rival = first;
  if (small.acceptors > 1) {
    const reversed = { phase1: quorums.phase1.toReversed(), phase2: quorums.phase2.toReversed() };
    rival = chooseBareQuorum(choose, { quorums: reversed });
  } else if (small.nacks && first.length > 2) {
    // One acceptor is enough to cause a nack, and a whole quorum would give the search millions of states.
    rival = first.slice(0, 1);
  }
  return Object.fromEntries(proposers.map((id, index) => [id, index === 1 ? rival : first]));
}

/** @param small bounds that exceed none of the fixed ones */
export function enlargeToFixedBounds(
  small: Configuration,
  options: ClusterOptions,
  commands: RoleCommands,
): Scenario {
  const { acceptors, quorums, proposers, leaders, window } = options.fixed;
  const ids = numberedNames('p', proposers ?? leaders ?? countProposers(small));
  const added = ids.slice(countProposers(small));
  const ballots = Array.isArray(small.ballots)
    ? small.ballots
    : Array(countProposers(small)).fill(small.ballots);
  const configuration = {
    ...small,
    ...withoutUndefined({
      proposers,
      leaders,
      window,
      ...(seesAcceptors(commands) && { acceptors, quorums }),
    }),
    ...(added.length > 0 && { ballots: [...ballots, ...added.map(() => 1)] }),
  } as Configuration;

  // The actors that the small search lacks stay out of the runs, which keeps the search as small as it can be.
  const reach = {
    ...(configuration.acceptors > small.acceptors && assignQuorums(ids, small, options)),
    ...Object.fromEntries(added.map((id) => [id, []])),
  };

  const { setup } = createScenario(configuration);
  const changesAfter = options.hasChangesAfter ? logTopologyOf(configuration).window : undefined;
  return {
    // A replay must give the programs these fields too.
    configuration: {
      ...configuration,
      ...withoutUndefined({ peers: options.hasElection || undefined, changesAfter }),
    },
    setup: withOptionalFields(setup, options.hasElection, changesAfter),
    within: options,
    ...(Object.keys(reach).length > 0 && { reach }),
  };
}

/** Returns the bounds in the configuration of a report, without the fields that `enlargeToFixedBounds` adds for a replay. */
export const withoutOptionalFields = ({
  peers: _,
  changesAfter: __,
  ...bounds
}: Record<string, unknown>): object => bounds;
