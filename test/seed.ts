/** A property test without a seed of its own gets the same inputs in every CI run, and new ones every night. A failure prints its seed. */
import * as fc from 'fast-check';
import { budget } from './budget.ts';

const day = Math.floor(Date.now() / 86_400_000);
fc.configureGlobal({ seed: budget({ ci: 1998, night: day }) });
