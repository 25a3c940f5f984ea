/** A replicated counter with client sessions, on top of any log of commands. */
import type { ServiceRequest } from 'synod';

export type Input = 'add' | 'read';
export const inputs: Input[] = ['add', 'read'];

/** Each addition returns the new count, so a lost or repeated addition shows in the next reply. */
export const model = {
  state: { count: 0 },
  apply: (self: { count: number }, input: Input) => (input === 'add' ? ++self.count : self.count),
};

/** What the counter needs from a server of the log. */
interface Log {
  submit(command: string): void;
  read(id: string): void;
}

/** A command of the log names the request that it came from. */
export const clientOf = (command: string): string => command.split('#')[0]!;

export class Counter {
  /** The number of entries of the log that are applied. */
  applied = 0;
  private count = 0;
  private readonly sessions = new Map<string, { seq: number; output: number }>();
  private readonly replies = new Map<string, (output: number) => void>();

  request(log: Log, { client, seq, input }: ServiceRequest<Input>, reply: (output: number) => void): void {
    const id = `${client}#${seq}`;
    this.replies.set(id, reply);
    if (input === 'read') log.read(id);
    else log.submit(id);
  }

  /** Applies the next entry. A client's retry may have put a command into the log twice. */
  apply(command: string | null): void {
    this.applied += 1;
    if (command === null) return;
    const [client, seq] = [clientOf(command), Number(command.split('#')[1])];
    if (seq > (this.sessions.get(client)?.seq ?? 0)) this.sessions.set(client, { seq, output: ++this.count });
    const session = this.sessions.get(client)!;
    if (session.seq === seq) this.answer(command, session.output);
  }

  answer(id: string, output: number = this.count): void {
    this.replies.get(id)?.(output);
    this.replies.delete(id);
  }
}
