/** The programs that a design declares with `program()`. */
import type { AnySystem } from '../../systems/registry.ts';
import {
  createDesignStage,
  type HostSafeguards,
  NO_SAFEGUARDS,
  withDesignPrograms,
} from '../designs/check.ts';
import type { ProgramKind, SearchedKind, WalkedKind } from '../programs/kind.ts';
import { replayOnPrograms } from '../programs/replay.ts';
import { walkPrograms } from '../programs/walks.ts';
import { WELL_BEHAVED } from '../programs/well-behaved.ts';

const describeDesign = (declared: AnySystem): Pick<ProgramKind, 'properties' | 'replay'> => ({
  properties: [WELL_BEHAVED, ...declared.properties],
  replay: (saved, callOptions) =>
    withDesignPrograms(declared, callOptions, async (system, roles) =>
      replayOnPrograms(system, roles, saved),
    ),
});

export const searchDesignPrograms = (declared: AnySystem, safeguards = NO_SAFEGUARDS): SearchedKind => ({
  ...describeDesign(declared),
  method: 'search',
  plan: ({ options, callOptions }) => ({
    parts: [
      {
        checkOptions: { ...options, since: performance.now() },
        callOptions,
        withStages: (run) => run([createDesignStage(declared, callOptions, safeguards)]),
      },
    ],
    combine: ([result]) => ({ ...result!, report: safeguards.addResultTo(result!.report) }),
  }),
});

export const walkDesignPrograms = (declared: AnySystem, safeguards: HostSafeguards): WalkedKind => ({
  ...describeDesign(declared),
  method: 'walks',
  plan: ({ options, callOptions }) => ({
    walk: () =>
      withDesignPrograms(
        declared,
        callOptions,
        async (system, roles) => ({ system, report: await walkPrograms(system, roles, options) }),
        safeguards,
      ),
  }),
});
