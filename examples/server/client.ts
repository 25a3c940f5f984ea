/** Submits operations one at a time, and prints each reply. Without a majority of the servers, it waits for one. */
import { randomUUID } from 'node:crypto';
import { encodeCommand, type LogMessage } from 'synod/spec';
import { connectTo, MAX_COMMAND_LENGTH, parsePorts } from './network.ts';

const MIN_RETRY_MS = 200;
const MAX_RETRY_MS = 1000;

const [portList = '', ...operations] = process.argv.slice(2);
const ports = parsePorts(portList);
if (!ports || operations.length === 0) {
  console.error('usage: client.ts PORTS OPERATION..., as in: client.ts 7101,7102,7103 +100 -30');
  process.exit(2);
}

// A name and a number must never stand for two commands. With a new name at each start, a client needs no disk.
const client = randomUUID();
const commands = operations.map((operation, index) =>
  encodeCommand({ client, number: index + 1, operation }),
);
if (commands.some((command) => command.length > MAX_COMMAND_LENGTH)) {
  console.error(`Nothing was submitted, because a command is longer than ${MAX_COMMAND_LENGTH} characters.`);
  process.exit(2);
}

const leaders = [...ports.keys()].map((id) => `p${id}`);
const links = [...ports.values()].map((port) => connectTo(port, receive));
let number = 1;
let retryTimer: NodeJS.Timeout | undefined;
submit(MIN_RETRY_MS);

/** Sends the current command to all leaders. A retry has the same number, so the command takes effect only once. */
function submit(retryMs: number): void {
  const value = commands[number - 1];
  if (value === undefined) return;
  for (const send of links) send({ type: 'request', from: client, to: leaders, value });
  retryTimer = setTimeout(() => submit(Math.min(2 * retryMs, MAX_RETRY_MS)), retryMs);
}

/** Every replica replies, and the first reply counts. */
function receive(message: LogMessage): void {
  if (message.type !== 'reply' || message.number !== number) return;
  console.log(`${operations[number - 1]}: ${message.reply}`);
  clearTimeout(retryTimer);
  number += 1;
  submit(MIN_RETRY_MS);
}
