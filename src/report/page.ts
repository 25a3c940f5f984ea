/**
 * Renders the counterexample of a user's module as one HTML page. The page has no script and loads nothing.
 *
 * The run is a CSS grid with a row for each step. The first column holds the actors' lanes. A message's arrow
 * spans the rows from its send to its delivery, so the browser stretches it to fit the text.
 */
import type { Counterexample } from '../../model-check/index.ts';
import { escapeXml } from '../support/escape.ts';
import type { AnySystem } from '../systems/registry.ts';
import { formatValue } from './changes.ts';
import { type ExplainedStep, explainSteps } from './counterexample.ts';
import { formatReportTitle, listReportNotes } from './junit.ts';
import { type AnyReport, formatStepCount } from './rows.ts';
import { findCycle, nameFailure } from './run-shape.ts';

const STYLE = `
:root { color-scheme: light dark; --ink: light-dark(#1c2128, #e6edf3); --paper: light-dark(#fff, #14171c);
  --line: light-dark(#d0d7de, #3d444d); --message: light-dark(#0a58ca, #79b8ff);
  --bad: light-dark(#b42318, #ff8b82); --mark: light-dark(#8a5300, #e3b341); }
body { max-width: 70rem; margin: 0 auto; padding: 1rem; font: 1rem/1.5 system-ui, sans-serif;
  color: var(--ink); background: var(--paper); overflow-wrap: anywhere; }
h1 { font-size: 1.4rem; margin: 0; color: var(--bad); }
code { display: block; font-size: .85rem; white-space: pre-wrap; }
.run { display: grid; grid-template-columns: min(calc(var(--lanes) * 7rem), 45%) minmax(0, 1fr); }
.names, .lanes, .arrow { grid-column: 1; }
.names { display: flex; position: sticky; top: 0; z-index: 1; background: var(--paper); align-items: end; }
.names b { flex: 1; min-width: 0; display: grid; justify-content: center; text-align: center; }
.lanes, .arrow { position: relative; }
svg { position: absolute; width: 100%; height: 100%; overflow: visible; }
.lanes line { stroke: var(--line); stroke-width: 2; }
circle { fill: var(--ink); }
.arrow svg { top: 20px; }
.arrow line { stroke: var(--message); stroke-width: 1.5; marker-end: url(#head); }
.arrow.duplicate line { stroke-dasharray: 5 4; }
marker path { fill: var(--message); }
.step { grid-column: 2; padding: 8px .5rem; border-bottom: 1px solid var(--line); }
.step.cycle, .caption { border-left: 4px solid var(--mark); }
.caption { grid-column: 2; padding: 8px .5rem 0; }
.caption, em { color: var(--mark); font-weight: 600; font-style: normal; }
.violation { padding: .75rem; border: 2px solid var(--bad); border-radius: 6px; }
.crowded .names span { writing-mode: vertical-rl; max-height: 8rem; line-height: 1.1; padding: 4px 0; }
@media (max-width: 45rem) {
  .run { grid-template-columns: min(calc(var(--lanes) * 2rem), 45%) minmax(0, 1fr); }
  .names span { writing-mode: vertical-rl; max-height: 8rem; line-height: 1.1; padding: 4px 0; }
}`;

/** With more lanes than this, their names are written vertically on a wide screen, too. */
const MAX_WIDE_LANES = 6;

export function renderRunPage(report: AnyReport, counterexample: Counterexample, system: AnySystem): string {
  const { property, statement, length, initial, facts } = counterexample;
  const heading = escapeXml(`${nameFailure(counterexample)} in ${formatStepCount(length)}`);
  const notes = listReportNotes(report);
  return [
    '<!doctype html>',
    '<html lang="en">',
    '<meta charset="utf-8">',
    '<meta name="viewport" content="width=device-width, initial-scale=1">',
    `<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">`,
    `<title>${heading}</title>`,
    `<style>${STYLE}</style>`,
    '<main>',
    `<h1>${heading}</h1>`,
    `<p>${escapeXml(formatReportTitle(report))}</p>`,
    ...(statement === property ? [] : [`<p>${escapeXml(statement)}</p>`]),
    ...(initial ? [`<p>Starts in ${renderCode(formatValue(initial, system.show))}</p>`] : []),
    ...(length > 0 ? renderRun(counterexample, system) : []),
    `<p class="violation"><b>Violation:</b> ${escapeXml(facts)}</p>`,
    ...notes.map((line) => `<div>${escapeXml(line)}</div>`),
    '</main>',
    '</html>',
    '',
  ].join('\n');
}

const renderCode = (text: string) => `<code>${escapeXml(text)}</code>`;

/** Returns the actor that takes a step, and the further actors that the step changes. */
const listActorsOf = ({ actor, changed }: ExplainedStep) => [
  ...new Set([actor, ...changed.map((change) => change.actor)]),
];

function renderRun(counterexample: Counterexample, system: AnySystem): string[] {
  const steps = explainSteps(counterexample.steps, system);
  const cycle = findCycle(counterexample);
  const lanes = system.actors.map(({ name }) => name);
  const xOf = (actor: string) => `${(((lanes.indexOf(actor) + 0.5) / lanes.length) * 100).toFixed(2)}%`;
  // Row 1 has the names. Each step has two rows, the first of which is empty unless the cycle starts there.
  const rowOf = (number: number) => 2 * number + 1;

  const renderStep = (step: ExplainedStep) => {
    const { number, actor, text, remark, details, sources, isDuplicate } = step;
    const row = rowOf(number);
    const dots = listActorsOf(step).map((name) => `<circle cx="${xOf(name)}" cy="20" r="5"/>`);
    return [
      ...(number === cycle?.start
        ? [`<div class="caption" style="grid-row:${row - 1}">${cycle.text}</div>`]
        : []),
      ...sources.map(
        (source) =>
          `<div class="arrow${isDuplicate ? ' duplicate' : ''}" style="grid-row:${rowOf(source.number)}/${row}" aria-hidden="true">` +
          `<svg><line x1="${xOf(source.actor)}" y1="0" x2="${xOf(actor)}" y2="100%"/></svg></div>`,
      ),
      `<div class="lanes" style="grid-row:${row}" aria-hidden="true"><svg>${dots.join('')}</svg></div>`,
      `<div class="step${cycle && number >= cycle.start ? ' cycle' : ''}" style="grid-row:${row}">` +
        `<b>${number}</b> ${escapeXml(text)}${remark && `<em>${remark}</em>`}${details.map(renderCode).join('')}</div>`,
    ];
  };

  const allRows = rowOf(steps.length) + 1;
  return [
    `<div class="run${lanes.length > MAX_WIDE_LANES ? ' crowded' : ''}" style="--lanes:${lanes.length}">`,
    `<div class="names" style="grid-row:1">${lanes.map((name) => `<b><span>${escapeXml(name)}</span></b>`).join('')}</div>`,
    `<div class="lanes" style="grid-row:2/${allRows}" aria-hidden="true"><svg>`,
    '<marker id="head" viewBox="0 0 10 10" refX="15" refY="5" markerWidth="7" markerHeight="7" orient="auto"><path d="M0 0 10 5 0 10z"/></marker>',
    ...lanes.map((name) => `<line x1="${xOf(name)}" y1="0" x2="${xOf(name)}" y2="100%"/>`),
    '</svg></div>',
    ...steps.flatMap(renderStep),
    '</div>',
  ];
}
