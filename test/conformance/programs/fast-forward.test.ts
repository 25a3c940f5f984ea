import { expect, test } from 'vitest';
import { FastForwardTransport } from '../../../src/conformance/programs/fast-forward.ts';

const ballotOf = (round: number) => ({ round, proposer: 'p1' });

/** Gives `start` to a proposer in round 9, whose timeout also sends a message of the ballot that it ends. */
function startBallot(type: string, endsBallot: (round: number) => boolean) {
  const respond = (line: string) => {
    const round = JSON.parse(line).state;
    const last = endsBallot(round) ? [{ type, ballot: ballotOf(round) }] : [];
    const send = [...last, { type: 'prepare', ballot: ballotOf(round + 1) }];
    return { number: 1, text: JSON.stringify({ state: round + 1, send }) };
  };
  const program = {
    exchange: (lines: readonly string[]) => ({ lines: lines.map(respond) }),
    async stop() {},
  };
  const transport = new FastForwardTransport([9, 13].map(ballotOf), program);
  const { lines } = transport.exchange([
    JSON.stringify({ type: 'step', state: 9, event: { type: 'start' } }),
  ]);
  return JSON.parse(lines[0]!.text);
}

const PREPARE = { type: 'prepare', ballot: ballotOf(13) };

test.each(['accept', 'prepare'])('keeps the last %s request of the previous ballot', (type) => {
  expect(startBallot(type, (round) => round === 9)).toEqual({
    state: 13,
    send: [{ type, ballot: ballotOf(9) }, PREPARE],
  });
});

test.each(['accept', 'prepare'])('drops the %s request of a skipped ballot', (type) => {
  expect(startBallot(type, (round) => round > 9)).toEqual({ state: 13, send: [PREPARE] });
});
