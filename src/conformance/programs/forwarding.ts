/**
 * A server may forward a message whose `from` names the server that has first sent it. The network needs the real
 * sender in that field, so the message's own `from` travels under another key, and is put back on delivery.
 */
export const OWN_SENDER = '#from';

export const isForwarded = (message: object): boolean => OWN_SENDER in message;

/** Returns an event as its server gets it. */
export function restoreOwnSender<Event extends object>(event: Event): Event {
  const { message } = event as { readonly message?: Readonly<Record<string, unknown>> };
  if (message?.[OWN_SENDER] === undefined) return event;
  const { [OWN_SENDER]: from, ...content } = message;
  return { ...event, message: { ...content, from } };
}
