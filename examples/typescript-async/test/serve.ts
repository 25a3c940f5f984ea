/** Answers the calls of `synod check` on standard input. Synod's docs/wrappers.md describes them. */
import { createInterface } from 'node:readline';
import type { RoleEvent, RoleSelf } from 'synod';
import { FakeDisk } from './fake-disk.ts';
import { Host } from './host.ts';

type RoleName = 'acceptor' | 'proposer' | 'learner';

export interface Actor<Name extends RoleName> {
  /** Returns everything that the actor remembers apart from its disk. */
  memory(): unknown;
  /** Handles an event inside `host.run` or `network.step`, which let the writes finish. */
  step(event: RoleEvent<Name>): Promise<void>;
}

/** Starts an actor from what `host.disk` holds, at first and after each crash. */
export type Boot<Name extends RoleName> = (self: RoleSelf<Name>, host: Host) => Promise<Actor<Name>>;

export async function serve<Name extends RoleName>(boot: Boot<Name>): Promise<void> {
  // The checker sends `reset` before any call that needs these variables.
  let self!: RoleSelf<Name>;
  let host!: Host;
  let actor!: Actor<Name>;
  for await (const line of createInterface({ input: process.stdin })) {
    const call = JSON.parse(line);
    if (call.type === 'hello') {
      respond({ id: call.id, protocol: 1, kind: 'stateful', restart: true, needsProposers: true });
      continue;
    }
    if (call.type === 'reset') {
      self = call.self;
      host = new Host();
    }
    if (call.type === 'step') await actor.step(call.event);
    else actor = await host.run(() => boot(self, host));
    const state = { disk: Object.fromEntries(host.disk.files), memory: actor.memory() };
    const send = call.type === 'step' ? host.outbox.splice(0) : undefined;
    respond({ id: call.id, state, send });
  }
}

function respond(response: object): void {
  process.stdout.write(`${JSON.stringify(response, toJsonValue)}\n`);
}

function toJsonValue(_key: string, value: unknown): unknown {
  // The state has the disk already.
  if (value instanceof FakeDisk) return undefined;
  if (value instanceof Map || value instanceof Set) return [...value];
  return typeof value === 'bigint' ? String(value) : value;
}
