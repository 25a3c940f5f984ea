/** Messages as lines of JSON over TCP. Paxos tolerates loss, so a message that cannot be sent is dropped. */
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { LogMessage } from 'synod/spec';

const HOST = '127.0.0.1';
const MAX_QUEUED_BYTES = 16_000_000;
const MAX_LINE_LENGTH = 64_000_000;
/** A promise reports many commands, and must still fit into a line. */
export const MAX_COMMAND_LENGTH = 10_000;

type Handler = (message: LogMessage) => void;

/** Parses `7101,7102,7103` as the ports of the servers 1, 2 and 3. */
export function parsePorts(list: string): Map<string, number> | undefined {
  const ports = list.split(',').map(Number);
  const areValid = ports.every((port) => Number.isInteger(port) && port > 0 && port < 65_536);
  if (!areValid || new Set(ports).size < ports.length) return undefined;
  return new Map(ports.map((port, index) => [`${index + 1}`, port]));
}

/** Accepts connections, and returns a function that sends a reply over the connection of its client. */
export async function listen(port: number, receive: Handler): Promise<Handler> {
  const clientNames = new Map<Socket, string>();
  const server = createServer({ noDelay: true }, (socket) => {
    socket.on('close', () => clientNames.delete(socket));
    readMessages(socket, (message) => {
      if (message.type === 'request') clientNames.set(socket, message.from);
      receive(message);
    });
  });
  await once(server.listen(port, HOST), 'listening');
  return (reply) => {
    for (const [socket, name] of clientNames) if (reply.to.includes(name)) write(socket, reply);
  };
}

/** Returns a function that sends to a server, and connects again whenever the connection is lost. */
export function connectTo(port: number, receive: Handler): Handler {
  let socket: Socket | undefined;
  return (message) => {
    if (!socket?.writable) {
      // `unref` lets a client exit while it is connected.
      socket = connect({ host: HOST, port, noDelay: true }).unref();
      readMessages(socket, receive);
    }
    write(socket, message);
  };
}

function write(socket: Socket, message: LogMessage): void {
  if (socket.writable && socket.writableLength < MAX_QUEUED_BYTES)
    socket.write(`${JSON.stringify(message)}\n`);
}

/** Validates each message once, on arrival. Bad input ends its connection, and never reaches a role. */
function readMessages(socket: Socket, receive: Handler): void {
  let unfinishedLine = '';
  const refuse = () => {
    console.error('closed a connection after a message that is malformed or too long');
    socket.destroy();
  };
  socket.on('error', () => socket.destroy());
  socket.setEncoding('utf8').on('data', (chunk: string) => {
    const lines = chunk.split('\n');
    lines[0] = unfinishedLine + lines[0];
    unfinishedLine = lines.pop() ?? '';
    if (unfinishedLine.length > MAX_LINE_LENGTH) return refuse();
    for (const line of lines) {
      const message = parseMessage(line);
      if (!message) return refuse();
      receive(message);
    }
  });
}

function parseMessage(line: string): LogMessage | undefined {
  try {
    const message = LogMessage.parse(JSON.parse(line));
    return message.type === 'request' && message.value.length > MAX_COMMAND_LENGTH ? undefined : message;
  } catch {
    return undefined;
  }
}
