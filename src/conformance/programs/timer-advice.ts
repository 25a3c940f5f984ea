/** The check cannot tell a program that waits from one that has given up, so both get this advice. */
export const TIMER_ADVICE =
  'The check assumes that each start or time-out begins a new ballot. If your code counts ticks, backs off or resends first, let the wrapper fire its timer until it prepares a new ballot, and switch off any limit on retries';

/** A real timer fires at another moment in each process, so a program that has one fails only now and then. */
export const REAL_TIMER_ADVICE =
  "If the program has timers or retries of its own, switch them off, or let only the check's events fire them";
