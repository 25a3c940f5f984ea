/**
 * Draws a non-linearizable history as a self-contained HTML page: a timeline with a lane for each client, and
 * a table of the longest partial linearization. That is the order of operations (`order` in a violation) that
 * explains all replies before the violating one. The fields `invoked` and `returned` of an operation are line
 * numbers.
 */

import { truncateText } from '../support/brief.ts';
import { escapeXml } from '../support/escape.ts';
import { explainViolation, showOperation, showState, showTime } from './describe.ts';
import type { Operation, Violation } from './format.ts';
import { applyInPlace } from './machine.ts';
import { keysOf, listEndpoints, type Operations, truncateHistory } from './operations.ts';

/**
 * The title of every page. An existing file is recognized by this title as a page that may be overwritten.
 */
export const PAGE_TITLE = '<title>A non-linearizable history</title>';

/** Only this many operations, the last ones, are drawn: a larger picture is unreadable. */
const MAX_DRAWN_OPERATIONS = 200;
/** The horizontal space for the names of the clients. */
const LEFT_MARGIN_PX = 90;
const LANE_HEIGHT_PX = 46;
const BAR_HEIGHT_PX = 24;
const TOP_MARGIN_PX = 34;

type Picture = ReturnType<typeof layOutPicture>;
type DrawnOperation = Picture['drawn'][number];

/**
 * Selects the operations to draw: those on the violation's keys, up to its line. If there are too many, only
 * the last ones and the violating operation are kept. Each invocation and each reply gets a column.
 */
function layOutPicture(operations: readonly Operation[], { keys, line, order }: Violation) {
  const violationKeys = new Set(keys);
  // In the truncated history, an operation whose reply comes after `line` has no reply.
  const relevant = truncateHistory(operations, line).filter((operation) =>
    keysOf(operation).some((key) => violationKeys.has(key)),
  );
  const shown = relevant.filter(
    (operation, index) => index >= relevant.length - MAX_DRAWN_OPERATIONS || operation.returned === line,
  );
  // The invocations and replies, in line order.
  const columns = listEndpoints(shown);
  const columnByLine = new Map(columns.map((endpoint, index) => [endpoint.line, index]));
  const originalByLine = new Map(operations.map((operation) => [operation.invoked, operation]));
  const drawn = shown.map((operation) => ({
    ...operation,
    text: showOperation(originalByLine.get(operation.invoked)!, line),
    /** `from` and `to` are the columns of the bar. Without a reply, the bar reaches the right edge. */
    from: columnByLine.get(operation.invoked)!,
    to: operation.returned === null ? columns.length : columnByLine.get(operation.returned)!,
    /** The position in the longest partial linearization, from 1; undefined if the operation is not in it. */
    rank: order.includes(operation.invoked) ? order.indexOf(operation.invoked) + 1 : undefined,
    isViolation: operation.returned === line,
  }));
  const clients = [...new Set(drawn.map(({ client }) => client))].sort();
  return { drawn, clients, columns, omitted: relevant.length - shown.length };
}

/**
 * Returns the point at which each operation takes effect, as a fractional column. Only the operations in the
 * partial linearization have a point. A point is as early as the order allows, and points that share a column
 * are spread evenly across it.
 */
function placeLinearizationPoints(drawn: readonly DrawnOperation[]): Map<DrawnOperation, number> {
  const inOrder = drawn.filter(({ rank }) => rank !== undefined).sort((a, b) => a.rank! - b.rank!);
  const columns = new Map<number, DrawnOperation[]>();
  let currentColumn = 0;
  for (const operation of inOrder) {
    currentColumn = Math.max(currentColumn, operation.from);
    columns.getOrInsertComputed(currentColumn, () => []).push(operation);
  }
  return new Map(
    [...columns].flatMap(([column, inColumn]) =>
      inColumn.map((operation, index) => [operation, column + (index + 1) / (inColumn.length + 1)] as const),
    ),
  );
}

/** The maximum length of a string on the page, in characters. */
const MAX_TEXT_LENGTH = 1000;
const truncateAndEscape = (text: string) => escapeXml(truncateText(text, MAX_TEXT_LENGTH));

function renderTimeline({ drawn, clients, columns }: Picture): string {
  // Aim at a total width of 900 pixels, with columns of 26 to 80 pixels.
  const columnWidth = Math.max(26, Math.min(80, 900 / columns.length));
  const x = (column: number) => LEFT_MARGIN_PX + column * columnWidth;
  const y = (client: string) => TOP_MARGIN_PX + clients.indexOf(client) * LANE_HEIGHT_PX;
  const width = x(columns.length) + 20;
  const height = TOP_MARGIN_PX + clients.length * LANE_HEIGHT_PX + 34;

  const pointColumns = placeLinearizationPoints(drawn);
  const points = [...pointColumns].map(
    ([operation, column]) => `${x(column).toFixed(1)},${y(operation.client) + BAR_HEIGHT_PX / 2}`,
  );
  const lanes = clients.map(
    (client) =>
      `<text class="lane" x="8" y="${y(client) + 17}">${truncateAndEscape(truncateText(client, 11, '…'))}<title>${truncateAndEscape(client)}</title></text>` +
      `<line class="lane" x1="${LEFT_MARGIN_PX}" x2="${width}" y1="${y(client) + BAR_HEIGHT_PX + 8}" y2="${y(client) + BAR_HEIGHT_PX + 8}"/>`,
  );

  const bars = drawn.map((operation) => {
    // The CSS classes: `offends` for the violating operation, `in` and `out` for the operations inside and
    // outside the partial linearization, and `open` for an operation without a reply.
    const kind = operation.isViolation ? 'offends' : operation.rank === undefined ? 'out' : 'in';
    const open = operation.returned === null ? ' open' : '';
    // A character is about 6 pixels wide.
    const maxCharacters = Math.floor((x(operation.to) - x(operation.from)) / 6);
    return (
      `<g class="${kind}${open}"><title>${truncateAndEscape(`line ${operation.invoked}, ${operation.client}: ${operation.text}`)}</title>` +
      `<rect x="${x(operation.from)}" y="${y(operation.client)}" width="${x(operation.to) - x(operation.from)}" height="${BAR_HEIGHT_PX}" rx="3"/>` +
      `<text x="${x(operation.from) + 4}" y="${y(operation.client) - 3}">${truncateAndEscape(truncateText(operation.text, maxCharacters + 1, '…'))}</text></g>`
    );
  });

  const dots = [...pointColumns].map(
    ([operation, column]) =>
      `<circle cx="${x(column).toFixed(1)}" cy="${y(operation.client) + BAR_HEIGHT_PX / 2}" r="8"/>` +
      `<text class="number" x="${x(column).toFixed(1)}" y="${y(operation.client) + BAR_HEIGHT_PX / 2 + 4}">${operation.rank}</text>`,
  );

  const bottom = TOP_MARGIN_PX + clients.length * LANE_HEIGHT_PX + 8;
  // Every column is labelled with its line number, and every third one also with its time, if it has one.
  const ticks = columns.map(({ line, time: timestamp }, column) => {
    const time = showTime(timestamp);
    const timeLabel =
      time === ''
        ? ''
        : `<text class="tick" x="${x(column)}" y="${bottom + 13}">${truncateAndEscape(time)}</text>`;
    return `<text class="tick" x="${x(column)}" y="${bottom}">${line}</text>${column % 3 === 0 ? timeLabel : ''}`;
  });

  return [
    `<svg role="img" aria-label="The history: a lane for each client, a bar for each operation" width="${width}" height="${height}">`,
    ...lanes,
    ...bars,
    `<polyline points="${points.join(' ')}"/>`,
    ...dots,
    ...ticks,
    '</svg>',
  ].join('\n');
}

/**
 * Renders the longest partial linearization as table rows, with the state after each operation. That state
 * ignores expiry, because `order` leaves out the expiries. At most the last `MAX_DRAWN_OPERATIONS` rows are
 * returned.
 */
function renderTableRows(
  { operations, initial = [] }: Operations,
  { order, keys, line: violationLine }: Violation,
): string[] {
  const byLine = new Map(operations.map((operation) => [operation.invoked, operation]));
  const violationKeys = new Set(keys);
  const entries = new Map(
    initial.flatMap((entry) => (violationKeys.has(entry[0]) ? [[entry[0], entry]] : [])),
  );
  return order.flatMap((line, index) => {
    const operation = byLine.get(line)!;
    applyInPlace(entries, operation.command);
    if (index < order.length - MAX_DRAWN_OPERATIONS) return [];
    const state = [...entries.values()].sort(([a], [b]) => (a < b ? -1 : 1));
    const cells = [
      index + 1,
      line,
      operation.client,
      showOperation(operation, violationLine),
      showState(state),
    ];
    return `<tr>${cells.map((cell) => `<td>${truncateAndEscape(String(cell))}</td>`).join('')}</tr>`;
  });
}

const STYLE = `
:root { color-scheme: light dark; }
body { font: 15px/1.5 system-ui, sans-serif; margin: 2rem; max-width: 70rem; }
.scroll { overflow-x: auto; border: 1px solid #8886; border-radius: 6px; }
svg text { font-size: 11px; fill: currentColor; } svg text.lane { font-size: 13px; font-weight: 600; }
line.lane { stroke: #8884; } text.tick { text-anchor: middle; opacity: .7; }
rect { stroke-width: 1.5; } .in rect { fill: #3a963a55; stroke: #3a963a; } .out rect { fill: #8883; stroke: #888; }
.offends rect { fill: #d0302055; stroke: #d03020; stroke-width: 3; } .open rect { stroke-dasharray: 5 3; }
polyline { fill: none; stroke: #3a963a; stroke-width: 1.5; opacity: .6; }
circle { fill: #256f25; } svg text.number { fill: #fff; font-size: 9px; text-anchor: middle; }
table { border-collapse: collapse; } th, td { text-align: left; padding: .15rem .6rem; border-bottom: 1px solid #8884; }
`;

/** Renders the HTML page for a violation. */
export function renderHistoryPage(history: Operations, violation: Violation): string {
  const picture = layOutPicture(history.operations, violation);
  const omittedNote =
    picture.omitted === 0 ? '' : ` The ${picture.omitted} operations before these are not drawn.`;
  const truncationNote =
    violation.order.length > MAX_DRAWN_OPERATIONS ? ` Only the last ${MAX_DRAWN_OPERATIONS} are listed.` : '';
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
${PAGE_TITLE}
<style>${STYLE}</style>
</head>
<body>
<h1>A non-linearizable history</h1>
${explainViolation(violation)
  .map((sentence) => `<p>${truncateAndEscape(sentence)}</p>`)
  .join('\n')}
<p>Time runs from left to right, in the order of the history's lines. Green: operations in the longest partial linearization, each with a
dot where it takes effect. Red: the reply that cannot be explained. Grey: operations outside that linearization. Dashed: no reply.${omittedNote}</p>
<div class="scroll">
${renderTimeline(picture)}
</div>
<h2>The longest partial linearization</h2>
<p>This order explains every reply before the one in red.${truncationNote}</p>
<div class="scroll"><table>
<thead><tr><th>position</th><th>line</th><th>client</th><th>operation and reply</th><th>state afterwards</th></tr></thead>
<tbody>
${renderTableRows(history, violation).join('\n')}
</tbody>
</table></div>
</body>
</html>
`;
}
