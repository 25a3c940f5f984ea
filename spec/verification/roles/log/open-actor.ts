/** The types of spec/verification/roles/open-actor.ts, specialized to the messages of the log. */

import type { LogMessage } from '../../../log/message.ts';
import type * as Open from '../open-actor.ts';

export { createRoleTransition, explore, type OpenState } from '../open-actor.ts';

export type OpenStep<S, H, E> = Open.OpenStep<S, H, E, LogMessage>;
export type Lemma<S, H, E> = Open.Lemma<S, H, E, LogMessage>;
export type OpenActor<S, H, E> = Open.OpenActor<S, H, E, LogMessage>;
