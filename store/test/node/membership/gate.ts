import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { onTestFinished, vi } from 'vitest';
import { freePorts } from '../../../../test/ports.ts';
import { parseHostAndPort } from '../../../src/node/contracts/interfaces.ts';
import { FlowControl } from '../../../src/node/runtime/flow-control.ts';

/** A node behind a closed gate hears no heartbeats, and would otherwise keep deposing the leader. */
export const GATED_SETTINGS = { election: 3_600_000 };

export interface Gate {
  /** The address on which the node must listen. */
  readonly listen: string;
  open(): void;
}

/** Starts a proxy at a node's address. Until the gate opens, the peers connect to the node, but their messages wait. */
export async function startGate(address: string): Promise<Gate> {
  const [port] = await freePorts(1);
  const held = new Set<Socket>();
  let isOpen = false;
  const server = createServer((peer) => {
    const node = connect(port!, '127.0.0.1');
    for (const socket of [peer, node]) {
      socket.setNoDelay().on('error', () => {});
      socket.on('close', () => {
        peer.destroy();
        node.destroy();
      });
    }
    node.pipe(peer);
    // A peer's side of the handshake has two parts.
    let chunks = 0;
    peer.on('data', (chunk) => {
      node.write(chunk);
      if (++chunks === 2 && !isOpen) held.add(peer.pause());
    });
  });
  await once(server.listen(parseHostAndPort(address)), 'listening');
  onTestFinished(() => void server.close());
  return {
    listen: `127.0.0.1:${port}`,
    open() {
      isOpen = true;
      for (const peer of held) peer.resume();
    },
  };
}

/** Starts a gate that stands for a slow copy. Pulses get through during a real copy, so the peers still count the node. */
export function startSlowGate(address: string): Promise<Gate> {
  const spy = vi.spyOn(FlowControl.prototype, 'isEchoing').mockReturnValue(true);
  onTestFinished(() => spy.mockRestore());
  return startGate(address);
}
