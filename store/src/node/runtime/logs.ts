import type { Logger } from 'pino';
import type { Log } from '../contracts/interfaces.ts';

/** An identical line about one subject is logged at most once in this interval. */
const REPEAT_INTERVAL_MS = 60_000;

/** The diagnostic log of a node: `log` is for ordinary events, and `warn` is for problems. */
export interface Logs {
  readonly log: Log;
  readonly warn: Log;
}

/** Adapts a pino logger to the node's logging functions. */
export function createLogs(logger: Logger): Logs {
  return {
    log: (message, details) => logger.info(details, message),
    warn: (message, details) => logger.warn(details, message),
  };
}

/**
 * Wraps the logging functions so that they drop a line which repeats the last line about the same subject
 * within a minute. The subject is the first field of the details, usually a peer. Without this filter, an
 * unreachable peer would be logged at every attempt to connect, which is every second or two.
 */
export function withoutRepeatedLines(
  logs: Logs,
  now: () => number = performance.now.bind(performance),
): Logs {
  const lastLines = new Map<string, { readonly line: string; readonly at: number }>();
  const suppressRepeats =
    (log: Log): Log =>
    (message, details) => {
      const subject = JSON.stringify(Object.entries(details)[0]);
      const line = JSON.stringify([message, details]);
      const previous = lastLines.get(subject);
      if (previous?.line === line && now() - previous.at < REPEAT_INTERVAL_MS) return;
      lastLines.set(subject, { line, at: now() });
      log(message, details);
    };
  return { log: suppressRepeats(logs.log), warn: suppressRepeats(logs.warn) };
}
