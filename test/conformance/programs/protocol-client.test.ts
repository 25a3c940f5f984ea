/** The forms of response that every kind of program may use. */
import { expect, test } from 'vitest';
import { type Call, ExternalRoleName } from '../../../src/conformance/programs/protocol.ts';
import { ProtocolClient } from '../../../src/conformance/programs/protocol-client.ts';

const self = { role: 'acceptor', id: 'a1', tells: [] } as const;

function createClient(role: ExternalRoleName, response: object, hello: object = {}): ProtocolClient {
  const respond = ({ id, type }: { id: number; type: string }) =>
    type === 'hello' ? { id, protocol: 1, kind: 'stateful', ...hello } : { id, ...response };
  return new ProtocolClient(role, ['a1'], {
    exchange: (calls) => ({
      lines: calls.map((call) => ({ number: 1, text: JSON.stringify(respond(JSON.parse(call))) })),
    }),
    stop: async () => {},
  });
}

test.each<Call>([{ type: 'init', self }, { type: 'reset', self }, { type: 'restart' }])(
  'the response to $type may have an empty list of messages, but no message',
  (call) => {
    const respondWith = (send: unknown) =>
      createClient('acceptor', { state: 0, send }).call([{ call, self }]);
    for (const send of [[], null]) expect(respondWith(send)).toEqual([{ state: 0, send: [] }]);
    expect(() => respondWith([{ type: 'nack' }])).toThrow('expected no messages, which only a step may send');
  },
);

test.each(ExternalRoleName.options)('a program in the role %s may declare maxInteger', (role) => {
  const client = createClient(role, {}, { maxInteger: 65_535 });
  client.open();
  expect(client.hello.maxInteger).toBe(65_535);
});

test('only a role of Paxos may declare the limits that no other check obeys', () => {
  for (const limit of [{ maxValueBytes: 255 }, { noNulInValues: true }, { fixedNames: true }])
    expect(() => createClient('server', {}, limit).open()).toThrow('is no role of Paxos');
});
