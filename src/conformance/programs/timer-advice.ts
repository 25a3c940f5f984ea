/** The check cannot tell a program that waits from one that has given up, so both get this advice. */
export const TIMER_ADVICE =
  'The check assumes that each start or time-out begins a new ballot. If your code counts ticks, backs off or resends first, let the wrapper fire its timer until it prepares a new ballot, and switch off any limit on retries';
