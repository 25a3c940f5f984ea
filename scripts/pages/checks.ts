/** Renders the checks of the lessons as plain Markdown: the command, the verdict and the run. */
import { shortenStep } from '../../docs/.vitepress/site/commentary.ts';
import { type Experiment, experiments } from '../../docs/.vitepress/site/experiments.ts';
import { type Recorded, record } from '../../docs/.vitepress/site/record.ts';
import type { Broken } from '../../docs/.vitepress/site/story.ts';
import { digits, sentence, steps } from '../../docs/.vitepress/site/words.ts';
import { type CheckSpec, formatCheckCommand } from '../../src/runs/check-spec.ts';
import { escapeText, fence } from '../markdown.ts';

const resultsByCommand = new Map<string, Promise<Recorded>>();

function recordOnce(check: CheckSpec): Promise<Recorded> {
  const command = formatCheckCommand(check);
  const result = resultsByCommand.get(command) ?? record(check);
  resultsByCommand.set(command, result);
  return result;
}

/** Returns the checks of an experiment. The check that lacks a rule, if there is one, comes last. */
function listChecks(name: string): CheckSpec[] {
  const experiment = (experiments as Record<string, Experiment>)[name];
  if (!experiment) throw new Error(`${name}: expected the name of an experiment in experiments.ts`);
  return [experiment.whole, experiment.broken].filter((check) => check !== undefined);
}

export async function countSteps(name: string, property: string): Promise<number> {
  const { finding } = await recordOnce(listChecks(name).at(-1)!);
  const count = finding.steps[property];
  if (count === undefined) throw new Error(`The experiment ${name} does not violate ${property}`);
  return count;
}

export async function renderExperiment(name: string, { showsBoth = false } = {}): Promise<string> {
  const blocks: string[] = [];
  for (const check of listChecks(name).slice(showsBoth ? 0 : -1)) blocks.push(await renderCheck(check));
  // The lessons explain the notation and the two phases with this run.
  if (name === 'paxos')
    blocks.unshift(
      renderDiagram((await recordOnce(experiments.paxos.whole)).run!),
      'This command checks all other orders of the messages too:',
    );
  return blocks.join('\n\n');
}

/** Renders the counterexample of an experiment as the sale of the last seat. */
export async function renderOnBoard(name: string): Promise<string> {
  const check = listChecks(name).at(-1)!;
  const { caveats, run } = await recordOnce(check);
  if (run?.property !== 'agreement' || !run.board)
    throw new Error(`${name}: expected a run that sells the seat twice`);
  const items = run.board.map(({ caption, remark, bar }, index, frames) => {
    const news = bar.tone === (frames[index - 1]?.bar.tone ?? 'open') ? undefined : `${bar.fact}.`;
    const emphasis = [remark, news].filter(Boolean).join(' ');
    return `${index + 1}. ${caption}${emphasis && ` **${emphasis}**`}`;
  });
  const verdict = `✗ The checker sells the seat twice in ${steps(items.length)}${caveats.minimality}.`;
  return [fence('sh', formatCheckCommand(check)), verdict, items.join('\n')].join('\n\n');
}

async function renderCheck(check: CheckSpec): Promise<string> {
  const command = formatCheckCommand(check);
  const { finding, caveats, run } = await recordOnce(check);
  if (finding.verdict === 'incomplete') throw new Error(`${command}: expected a complete check`);
  const outcome =
    finding.verdict === 'holds'
      ? [
          `✓ Every property holds in all ${digits(finding.states)} states within the bounds of this check.`,
          '<details><summary>The bounds</summary>',
          caveats.scope.map((line) => `- ${escapeText(line)}`).join('\n'),
          '</details>',
        ]
      : [
          `✗ \`${run!.property}\` is violated in ${steps(run!.steps.length)}. The property says: ${escapeText(sentence(run!.statement))}`,
          renderSteps(run!),
          ...(caveats.cycle ? [escapeText(caveats.cycle)] : []),
        ];
  return [fence('sh', command), ...outcome].join('\n\n');
}

/** Renders a run as a numbered list, with a bold remark on each decisive step. */
function renderSteps(run: Broken): string {
  const items = run.steps.map((step) => {
    const remark = run.notes.find(({ number }) => number === step.number)?.remark;
    return `${step.number}. ${escapeText(sentence(shortenStep(step)))}${remark ? ` **${escapeText(remark)}**` : ''}`;
  });
  return items.join('\n');
}

/** Renders a run as a Mermaid diagram, with an arrow for each message that arrives. */
function renderDiagram(run: Broken): string {
  const events = run.steps.flatMap(({ actor, received, sends, label }) => [
    ...(received
      ? [`${received.from}->>${actor}: ${received.type} ${run.steps[received.sentAt - 1]!.label}`]
      : []),
    ...(sends === 'accepted' ? [`Note over ${actor}: accepted ${label}`] : []),
  ]);
  const lines = [
    ...run.lanes.map((lane) => `participant ${lane}`),
    ...events,
    `Note over ${run.lanes[0]},${run.lanes.at(-1)}: ${run.bars.at(-1)!.fact}`,
  ];
  return fence('mermaid', ['sequenceDiagram', ...lines].join('\n  '));
}
