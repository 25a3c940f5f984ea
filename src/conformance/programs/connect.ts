import { ChildProgram } from './child.ts';
import type { CallOptions } from './limits.ts';
import type { LineTransport } from './protocol-client.ts';

/** Returns the transport to a program, which starts with its first call. */
export function connect(
  command: string,
  { createTransport, timeout, onStderr }: CallOptions,
  purpose = { isWalked: false },
): LineTransport {
  return createTransport?.(purpose) ?? new ChildProgram(command, timeout, onStderr);
}
