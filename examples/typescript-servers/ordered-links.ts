/**
 * Gives a service links that behave like TCP connections. Messages arrive once and in order. A connection breaks if either
 * server restarts, and its last messages may then be lost. See docs/your-own-service.md.
 */
import type { ServiceHost, ServiceServer } from 'synod';

const RESEND_MS = 50;
/** This many messages of a connection may be on their way, which limits the resends to a server that is down. */
const WINDOW = 4;

/** `life` is a random number that names one start of the sender. `offer` is a random number of the receiver. */
type Packet<Message> =
  | { message: Message; type: 'data'; life: number; offer: number | null; seq: number }
  | { type: 'ack'; life: number; offer: number | null; next: number }
  | { type: 'reset'; life: number; offer: number | null; newOffer: number };

interface Outgoing<Message> {
  /** The offer under which the connection runs, or null before the receiver has made one. */
  offer: number | null;
  /** The messages that are not acknowledged, and the number of the first. */
  queue: Message[];
  first: number;
  hasTimer: boolean;
}

interface Incoming<Message> {
  /** An offer opens only one connection, so a late packet cannot reopen an old one. */
  unusedOffer: number;
  connection?: { life: number; offer: number; next: number; early: Map<number, Message> };
}

type Start<Input, Message> = (
  host: ServiceHost<Message>,
) => ServiceServer<Input, Message> | Promise<ServiceServer<Input, Message>>;

export function withOrderedLinks<Input, Message>(
  start: Start<Input, Message>,
): Start<Input, Packet<Message>> {
  return async (host) => {
    const life = host.random();
    const outgoing = new Map<string, Outgoing<Message>>();
    const incoming = new Map<string, Incoming<Message>>();

    /** Sends the messages of the window, beginning at the place `from` of the queue. */
    function transmit(to: string, link: Outgoing<Message>, from: number): void {
      const { offer, queue, first } = link;
      for (let index = from; index < Math.min(queue.length, WINDOW); index++)
        host.send(to, { message: queue[index]!, type: 'data', life, offer, seq: first + index });
      if (link.hasTimer || queue.length === 0) return;
      link.hasTimer = true;
      const resend = () => {
        link.hasTimer = false;
        transmit(to, link, 0);
      };
      host.setTimeout(resend, RESEND_MS, 'resend');
    }

    function send(to: string, message: Message): void {
      const link = outgoing.getOrInsert(to, { offer: null, queue: [], first: 0, hasTimer: false });
      link.queue.push(structuredClone(message));
      transmit(to, link, link.queue.length - 1);
    }

    function receiveResponse(from: string, packet: Exclude<Packet<Message>, { type: 'data' }>): void {
      const link = outgoing.get(from);
      if (!link || packet.life !== life || packet.offer !== link.offer) return;
      if (packet.type === 'reset') {
        // The messages of a broken connection may have arrived, so they must not be sent again.
        if (link.offer !== null) link.queue = [];
        Object.assign(link, { offer: packet.newOffer, first: 0 });
        transmit(from, link, 0);
      } else if (packet.next > link.first) {
        const count = link.queue.splice(0, packet.next - link.first).length;
        link.first = packet.next;
        transmit(from, link, WINDOW - count);
      }
    }

    function receiveData(from: string, packet: Extract<Packet<Message>, { type: 'data' }>): void {
      const { life, offer } = packet;
      const link = incoming.getOrInsertComputed(from, () => ({ unusedOffer: host.random() }));
      if (offer === link.unusedOffer) {
        link.connection = { life, offer, next: 0, early: new Map() };
        link.unusedOffer = host.random();
      }
      const { connection } = link;
      if (connection?.life !== life || connection.offer !== offer) {
        host.send(from, { type: 'reset', life, offer, newOffer: link.unusedOffer });
        return;
      }
      if (packet.seq >= connection.next) connection.early.set(packet.seq, packet.message);
      for (; connection.early.has(connection.next); connection.next++) {
        const message = connection.early.get(connection.next)!;
        connection.early.delete(connection.next);
        server.receive(from, message);
      }
      host.send(from, { type: 'ack', life, offer, next: connection.next });
    }

    const server = await start({ ...host, send });
    return {
      ...server,
      receive: (from, packet) =>
        packet.type === 'data' ? receiveData(from, packet) : receiveResponse(from, packet),
    };
  };
}
