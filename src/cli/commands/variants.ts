import {
  checkVariants,
  describeVariantResult,
  type Expectation,
  formatVariantLines,
  judgeVariant,
  listExpectations,
  nameVariant,
  selectExpectedProperty,
  type VariantResult,
  type VariantSearch,
} from '../../check/variants.ts';
import {
  formatRunLines,
  listReportNotes,
  renderJunitXml,
  type TestCase,
  withFailingWarnings,
} from '../../report/junit.ts';
import { getSummaryBudgetBytes, renderTextSummary } from '../../report/markdown.ts';
import { print, printJson } from '../../report/terminal.ts';
import { EXIT_STATUS_BY_VERDICT } from '../exit-status.ts';
import { appendToOutputFile, writeOutputFile } from '../files.ts';
import { type LoadedSystem, loadRequestedSystem } from '../load-system.ts';
import { loadDesign, withModuleErrors } from '../module.ts';
import { type CheckRequest, getWarningPolicy } from '../request.ts';
import type { RunOptions } from '../run-options.ts';
import { runSearch } from './check.ts';

/** Returns the exit status: 0 if all verdicts are as expected, 1 if one is not, and otherwise 3. */
export async function runVariants(request: CheckRequest): Promise<number> {
  const { recipe, run, place } = request;
  const design = await loadDesign(recipe.system, place(['variants']));
  const results = await withModuleErrors(recipe.system, async () => {
    // Build all variants first, so that bad input is refused before a long search.
    const checks: VariantCheck[] = [];
    for (const expectation of listExpectations(design)) {
      const variantRequest = { ...request, recipe: { ...recipe, mutant: expectation.variant } };
      const built = await loadRequestedSystem(variantRequest);
      const property = selectExpectedProperty(expectation, built.system);
      checks.push({ expectation, built, request: { ...variantRequest, run: { ...run, property } } });
    }
    return await runChecks(checks, run);
  });

  if (run.json) printJson({ variants: results.map(toJson) });
  else print(formatVariantLines(results));
  if (run.junit !== undefined) {
    const seconds = results.reduce((sum, { report }) => sum + report.seconds, 0);
    const cases = results.map((result) => toTestCase(design.name, result));
    const notes = results.flatMap((result) =>
      listReportNotes(result.report).map((line) => `${nameVariant(result)}: ${line}`),
    );
    writeOutputFile(run.junit, renderJunitXml(design.name, seconds, cases, notes));
  }

  const outcomes = results.map(judgeVariant);
  const verdictIfNoSurprise = outcomes.includes('incomplete') ? 'incomplete' : 'holds';
  const verdict = outcomes.includes('unexpected') ? 'violated' : verdictIfNoSurprise;
  if (run.markdown !== undefined) {
    const title = `${design.name}: ${outcomes.filter((outcome) => outcome === 'expected').length} of ${outcomes.length} as expected`;
    const maxBytes = getSummaryBudgetBytes(run.markdown);
    appendToOutputFile(
      run.markdown,
      renderTextSummary(verdict, title, formatVariantLines(results), maxBytes),
    );
  }
  return EXIT_STATUS_BY_VERDICT[verdict];
}

interface VariantCheck {
  readonly expectation: Expectation;
  readonly built: LoadedSystem;
  readonly request: CheckRequest;
}

async function runChecks(checks: readonly VariantCheck[], run: RunOptions): Promise<VariantResult[]> {
  // Each search handles a signal by itself. This controller makes the signal stop the later searches as well.
  const controller = new AbortController();
  const abort = () => controller.abort();
  process.once('SIGINT', abort).once('SIGTERM', abort);
  try {
    const searches = checks.map(({ expectation, built, request }) => {
      const search: VariantSearch = ({ strict, onVariantExplored }) =>
        runSearch(built, { ...request, run: { ...request.run, strict } }, undefined, {
          interrupted: controller.signal,
          onVariantExplored,
        });
      return { ...expectation, system: built.system, search };
    });
    return await checkVariants(searches, getWarningPolicy(run));
  } finally {
    process.off('SIGINT', abort).off('SIGTERM', abort);
  }
}

function toJson(result: VariantResult) {
  const { variant, violates, report } = result;
  return { variant, violates, outcome: judgeVariant(result), report };
}

function toTestCase(className: string, result: VariantResult): TestCase {
  const outcome = judgeVariant(result);
  const testCase = { className, name: nameVariant(result), seconds: result.report.seconds };
  if (outcome === 'expected') return testCase;
  const kind = outcome === 'unexpected' ? 'failure' : 'error';
  const message = withFailingWarnings(describeVariantResult(result), result.report);
  const lines = [message, ...formatRunLines(result.report, result.system)];
  return { ...testCase, problem: { kind, message, lines } };
}
