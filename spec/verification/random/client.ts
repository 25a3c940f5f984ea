/** The lemmas of the log's client, with its random environment. */
import { Choices, CLIENT_NAMES, listLookalikes } from './choices.ts';
import { createCommandEntry } from './chosen-log.ts';
import type { RandomCheck } from './run.ts';
import { playMoves } from './run.ts';

const LEMMAS = {
  'request-is-new':
    'A client with no request pending sends its operation unchanged to all leaders, under the next number. A crash does not reset the numbers.',
  'reply-is-for-the-request': 'A request stays pending exactly until a reply with its number arrives.',
};

export const clientCheck: RandomCheck<keyof typeof LEMMAS> = {
  lemmas: LEMMAS,
  goals: ['a client sends more than 256 requests'],
  play(run, { setup, values, moves }, { log }) {
    const settings = new Choices(setup);
    const [id, leaders] = [settings.pick(CLIENT_NAMES.slice(0, 9)), ['p1', 'p2']];
    // Counting up to the limit of an integer type would take too long, so the client may start just below it.
    const firstNumber = settings.pick([0, 0, 2 ** 16 - 3, 2 ** 31 - 3, 2 ** 32 - 3]);
    const initial = { ...log.client.initial, number: firstNumber };
    const client = run.start({ ...log.client, initial }, { id, leaders });
    let number = firstNumber;
    let isPending = false;

    function invoke(choose: Choices): void {
      const [kind, operation] = [choose.pick(['command', 'query'] as const), choose.pick(values)];
      const sent = client.take({ type: 'invoke', kind, operation });
      if (!isPending) number += 1;
      const body =
        kind === 'query'
          ? { type: 'read', number, query: operation }
          : { type: 'request', value: createCommandEntry({ client: id, number, operation }).value };
      run.expectEqual('request-is-new', 'sent', sent, isPending ? [] : [{ from: id, to: leaders, ...body }]);
      isPending = true;
      run.reach('a client sends more than 256 requests', number > firstNumber + 256);
    }

    function reply(choose: Choices, repliedTo: number): void {
      client.receive({ type: 'reply', from: 'r1', to: [id], number: repliedTo, reply: choose.pick(values) });
      isPending &&= repliedTo !== number;
      run.expectEqual('reply-is-for-the-request', 'pending', client.state.pending !== null, isPending);
    }

    function completeRequests(choose: Choices): void {
      for (let count = choose.count(200); count > 0; count--) {
        invoke(choose);
        reply(choose, number);
      }
    }

    function repeatReplies(choose: Choices): void {
      invoke(choose);
      for (let earlier = firstNumber + 1; earlier < number; earlier++) reply(choose, earlier);
      for (const lookalike of listLookalikes(number)) reply(choose, lookalike);
    }

    function crash(): void {
      client.crash();
      isPending = false;
    }

    playMoves(moves, [
      [2, invoke],
      [4, completeRequests],
      [1, repeatReplies],
      [1, crash],
    ]);
  },
};
