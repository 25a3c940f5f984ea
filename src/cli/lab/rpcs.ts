/** Describes the steps of a counterexample with the solution's own names of RPCs and fields. */
import { z } from 'zod';
import type { CounterexampleStep } from '../../../model-check/internal.ts';
import { formatCount } from '../../support/words.ts';

/** The fields of `message` in src/lab-adapter/messages.go that every RPC has. `raw` is the solution's struct. */
const Request = z.object({ to: z.array(z.string()), method: z.string(), call: z.string(), raw: z.string() });
const Reply = z.object({ of: z.string(), raw: z.string() });
const Event = z.discriminatedUnion('type', [
  z.object({ type: z.literal('receive'), message: z.looseObject({ from: z.string() }) }),
  z.object({ type: z.literal('fail'), call: z.string() }),
]);
/** The content of a snapshot. See src/lab-adapter/service.go. */
const Snapshot = z.object({ Index: z.int(), Commands: z.array(z.string().nullable()) });

/** These fields tell the states of a server apart, but would only repeat the steps, with hashes for names. */
const BOOKKEEPING_FIELDS: readonly string[] = ['calls', 'votes', 'taken', 'history', 'timers'];

/** Returns the steps with new texts for those that receive a message or fail a call, and without bookkeeping. */
export function describeRpcs(steps: readonly CounterexampleStep[]): CounterexampleStep[] {
  const requestsByCall = new Map<string, string>();
  const describeRequest = ({ method, raw }: z.infer<typeof Request>) => method + formatStruct(raw);
  // The id of a call starts with the name of its method.
  const findRequest = (call: string) => requestsByCall.get(call) ?? call.replace(/#\w+$/, '');

  const describe = ({ actor, event: anyEvent, text }: CounterexampleStep): string => {
    const event = Event.safeParse(anyEvent).data;
    if (!event) return text;
    if (event.type === 'fail') {
      const [recipient, call = ''] = event.call.split(':');
      return `the call ${findRequest(call)} of ${actor} to ${recipient} fails`;
    }
    const { message } = event;
    const request = Request.safeParse(message).data;
    if (request) return `${actor} receives ${describeRequest(request)} from ${message.from}`;
    const reply = Reply.parse(message);
    return `${actor} receives the reply ${formatStruct(reply.raw)} from ${message.from} to its ${findRequest(reply.of)}`;
  };
  return steps.map((step) => {
    const text = describe(step);
    for (const message of step.sent) {
      const request = Request.safeParse(message).data;
      if (request) requestsByCall.set(request.call, describeRequest(request));
    }
    return {
      ...step,
      text,
      changed: step.changed.filter(({ field }) => !BOOKKEEPING_FIELDS.includes(field)),
    };
  });
}

const formatStruct = (json: string) => formatValue(JSON.parse(json));

/** Formats a value as Go's `%+v` does. */
function formatValue(value: unknown): string {
  if (value === null) return 'nil';
  if (typeof value === 'string') return describeBytes(value) ?? (value || '""');
  if (Array.isArray(value)) return `[${value.map(formatValue).join(' ')}]`;
  if (typeof value !== 'object') return String(value);
  const fields = Object.entries(value).map(([name, field]) => `${name}:${formatValue(field)}`);
  return `{${fields.join(' ')}}`;
}

/** Go's JSON has a slice of bytes as base64. Words may look like that too, but are shorter or have no digit. */
function describeBytes(text: string): string | undefined {
  const bytes = Buffer.from(text, 'base64');
  const isBase64 = bytes.toString('base64') === text && /=$|^(?=.*\d).{16}/.test(text);
  if (!isBase64) return undefined;
  try {
    const { Index, Commands } = Snapshot.parse(JSON.parse(bytes.toString()));
    return `<snapshot of ${formatValue(Commands)} up to index ${Index}>`;
  } catch {
    return `<${formatCount(bytes.length, 'byte')}>`;
  }
}
