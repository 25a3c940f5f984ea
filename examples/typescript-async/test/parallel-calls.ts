import type { Peer } from '../protocol.ts';
import { Host } from './host.ts';

type Open = (peers: Peer[], host: Host) => Promise<{ propose(value: string): Promise<unknown> }>;

/**
 * Ends the process if a proposer asks some acceptors only after others have timed out. In the check, a timeout ends the
 * whole attempt, so such a proposer would seem to stall although it may be correct.
 */
export async function requireParallelCalls(open: Open): Promise<void> {
  for (const silentPhase of ['prepare', 'accept']) {
    const timeOutByAcceptor = new Map<string, (error: Error) => void>();
    const peers = ['a1', 'a2', 'a3'].map(
      (acceptor): Peer =>
        async ({ type, ballot }) => {
          if (type === silentPhase) await new Promise((_, reject) => timeOutByAcceptor.set(acceptor, reject));
          return { type: 'promise', ballot, accepted: null };
        },
    );
    const host = new Host();
    const proposer = await host.run(() => open(peers, host));
    // The check reports a proposer that throws, together with the run.
    await host.run(() => void proposer.propose('v1').catch(() => {}));
    const askedAtOnce = timeOutByAcceptor.size;
    await host.run(() => {
      for (const timeOut of [...timeOutByAcceptor.values()]) timeOut(new Error('The call has timed out.'));
    });
    if (timeOutByAcceptor.size > askedAtOnce) {
      console.error(
        `FakeNetwork cannot check this proposer. Send "${silentPhase}" to all acceptors at once.`,
      );
      process.exit(1);
    }
  }
}
