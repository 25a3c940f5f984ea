/** The types that the proof assumes of a role's context and of a state machine. */
import type * as spec from '../../spec/index.ts';
import { arrayOf, BOOLEAN, INT, optional, STRING, struct } from './translator/schemas.ts';
import type { Schema } from './translator/values.ts';

const NAMES = arrayOf(STRING);

/** The fields that a context may have, besides `id` and `quorums`. The proof assumes nothing about their values. */
export const SETTINGS: Schema = struct({
  acceptors: NAMES,
  tells: NAMES,
  announcesTo: NAMES,
  peers: NAMES,
  replicas: NAMES,
  nacks: BOOLEAN,
  replies: BOOLEAN,
  snapshots: optional(BOOLEAN),
  window: INT,
  election: optional(struct({ peers: NAMES, backOff: INT })),
});

type Names = readonly string[];

/** `SETTINGS` as a type, with the fields that the formulas refer to. */
interface Settings extends Record<'acceptors' | 'tells' | 'announcesTo' | 'peers' | 'replicas', Names> {
  id: string;
  quorums: Record<'phase1' | 'phase2', readonly Names[]>;
  nacks: boolean;
  replies: boolean;
  snapshots?: boolean | undefined;
  window: number;
  changesAfter?: number | undefined;
  election?: { peers: Names; backOff: number } | undefined;
}

type Covered<Context extends Pick<Settings, keyof Context & keyof Settings>> = Context;

/**
 * The translator reads no types, so it would take the code behind a widened setting for dead. This list makes
 * `npm run types` fail instead.
 */
export type CoveredContexts = [
  Covered<spec.AcceptorContext>,
  Covered<spec.ProposerContext>,
  Covered<spec.LearnerContext>,
  Covered<spec.PlainAcceptorContext>,
  Covered<spec.PlainLeaderContext>,
  Covered<spec.PlainReplicaContext>,
  Covered<spec.LogAcceptorContext>,
  Covered<spec.LeaderContext>,
  Covered<spec.ReplicaContext>,
];

/** The results of a state machine, as log/state-machine.ts describes them. */
interface Machine {
  apply(state: never, operation: string): { state: unknown; reply: string };
  query?(state: never, query: string): string;
}
export type CoveredMachine<Declared extends Machine = spec.StateMachine> = Declared;
