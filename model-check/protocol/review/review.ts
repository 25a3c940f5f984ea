/**
 * Looks back at the search of a protocol: says what the verdict covers, and warns of the mistakes that let a
 * broken design pass.
 */
import type { Review } from '../../system/system.ts';
import { isAccepted, type Warning } from '../../system/warning.ts';
import type { ProtocolParts } from '../parts/parts.ts';
import { describeExploration } from '../parts/scope.ts';
import { describeOmittedCrashes, findDisabledCrashes, findIdleCrashHandlers } from './crash-handlers.ts';
import { findMisspeltFields } from './field-use.ts';
import { findUsesOfIdentity } from './identity.ts';
import { findDiscardedEffects, findForcedChoices } from './idle-choices.ts';
import { findIdleParts, findUnusableParts, listIdleRules } from './idle-parts.ts';
import { findMisspeltValues } from './misspelt-values.ts';
import { findNeverFalseClaims } from './never-false.ts';
import { findFieldsOfPrimitives } from './primitive-views.ts';
import { type Search, type Subject, sampleCalls } from './samples.ts';
import { findLostEffects } from './source-text.ts';
import { tryHandlers } from './trials.ts';
import { findTrivialClaims } from './trivial-claims.ts';
import { findUsesOfUndefined } from './undefined-fields.ts';
import { findUnlistedActors } from './unlisted-actors.ts';

type Diagnosis = (subject: Subject) => Warning[];

const DIAGNOSES: readonly Diagnosis[] = [
  findUnlistedActors,
  findLostEffects,
  findUnusableParts,
  findMisspeltFields,
  findUsesOfUndefined,
  findUsesOfIdentity,
  findDiscardedEffects,
  findDisabledCrashes,
];

/** These diagnoses say that something never happens, which only a complete search can show. */
const DIAGNOSES_OF_COMPLETE_SEARCH: readonly Diagnosis[] = [
  findIdleParts,
  findIdleCrashHandlers,
  findTrivialClaims,
  findForcedChoices,
  findFieldsOfPrimitives,
  findMisspeltValues,
];

/** @throws SystemError for a mistake that no correct design makes */
export async function reviewProtocol(parts: ProtocolParts, explored: Search): Promise<Review> {
  const subject = sampleCalls(parts, explored);
  await tryHandlers(subject);
  const diagnoses = [...DIAGNOSES, ...(explored.isComplete ? DIAGNOSES_OF_COMPLETE_SEARCH : [])];
  const warnings = diagnoses.flatMap((diagnose) => diagnose(subject));
  // The other warnings name a cause, so this vague one would only distract from them, if they are certain to stay.
  const isLast =
    explored.hasVariants || warnings.every((each) => isAccepted(each, explored.acceptedWarnings));
  if (explored.isComplete && isLast) warnings.push(...findNeverFalseClaims(subject));
  return {
    covers: [...describeExploration(parts, explored), ...describeOmittedCrashes(subject)],
    warnings,
    idleRules: listIdleRules(parts),
  };
}
