import type { Report } from '../../model-check/internal.ts';

/** The exit status of the process, indexed by verdict. */
export const EXIT_STATUS_BY_VERDICT: Readonly<Record<Report['verdict'], number>> = {
  holds: 0,
  violated: 1,
  incomplete: 3,
};
