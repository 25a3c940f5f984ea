/** Describes the programs of a system, and their steps, for a report. */
import { canonical, describeStepByDefault } from '../../../model-check/internal.ts';
import { type ExternalState, eventToInput, type OpaqueStep, type OpaqueSystem } from './local-state.ts';
import { usesBuiltInMessages } from './protocol.ts';
import type { ExternalRole } from './role.ts';
import { describeRoleEvent, showAddressedMessage, showAnyMessage } from './show.ts';

/**
 * Returns the lines in which a report says what is covered for a program: its actors, whether they can crash,
 * and what is not explored.
 *
 * @param copies the running copies of the program, which play different actors
 */
export function describeProgramCoverage(
  { system }: { readonly system: OpaqueSystem },
  copies: readonly ExternalRole[],
): string[] {
  const { name, hello, kind, options } = copies[0]!;
  const actors = copies.flatMap((copy) => copy.actors);
  const actorList = actors.join(', ');
  const kindDescription = {
    stateless: 'stateless (receives its state with each call)',
    stateful: 'stateful (reports its state)',
    history: `stateful (does not report its state): all inputs in ${options.maxDeliveries} deliveries`,
  }[kind];

  const lines = [`${actorList} ${actors.length === 1 ? 'is' : 'are'} ${options.command}, ${kindDescription}`];
  if (system.crashes?.budget && !hello.restart)
    lines.push(`no crash of ${actorList}: the program does not support restart`);
  if (name === 'leader')
    lines.push(
      `${actorList} may receive any command at any time; a step beyond these bounds is not explored`,
    );
  return lines;
}

/**
 * Describes a step of a counterexample. A program in a Paxos role is described by its input and its messages.
 */
export function describeProgramStep(
  roleByActor: ReadonlyMap<string, ExternalRole>,
  step: OpaqueStep,
  hostSystem: OpaqueSystem,
): string {
  const { actor, role, event, before } = step;
  const externalRole = roleByActor.get(actor);
  // The host describes its own actors, crashes, and messages whose format only the host knows.
  if (!externalRole || !usesBuiltInMessages(externalRole.name) || event.type === 'crash')
    return hostSystem.describe?.(step) ?? describeStepByDefault(step);

  const result = externalRole.getResult(actor, before.state as ExternalState, eventToInput(event));
  const cause = `${role} ${actor} ${describeRoleEvent(event)}`;
  if (result.kind === 'unexplored') return cause;
  if (result.kind === 'finding') return `${cause}, and gives no valid response`;
  const alreadySent = new Set(before.sent.map(canonical));
  const show = externalRole.hasChanges ? showAddressedMessage : showAnyMessage;
  const sends = result.response.send.map(
    (message) => `${show(message)}${alreadySent.has(canonical(message)) ? ' again' : ''}`,
  );
  return `${cause}, and sends ${sends.join(externalRole.hasChanges ? '; ' : ', ') || 'nothing'}`;
}
