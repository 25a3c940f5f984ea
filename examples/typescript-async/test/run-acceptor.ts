import { Acceptor } from '../acceptor.ts';
import { serve } from './serve.ts';

// For integer ballots, give each `open` a last parameter `proposers: readonly string[] = ['p1', 'p2']`.
// Pass `_self.proposers` here, and `self.proposers` in run-proposer.ts.
await serve<'acceptor'>(async (_self, host) => {
  const acceptor = await Acceptor.open(host.disk);
  return {
    memory: () => acceptor,
    step: ({ message }) => host.run(async () => host.send(await acceptor.receive(message))),
  };
});
