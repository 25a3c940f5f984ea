/** Draws one moment of a figure as an SVG file, with a column for each server. */
import type { Letter, VoteRow } from '../../docs/.vitepress/site/figures/picture.ts';
import { type Bar, hueOfValue, PEOPLE } from '../../docs/.vitepress/site/frame.ts';
import { escapeXml } from '../../src/support/escape.ts';

export interface VotePicture {
  /** The messages in transit. Ann and Bo are drawn only in a picture that has messages. */
  readonly letters?: readonly Letter[];
  readonly cards: readonly { readonly note: string }[];
  readonly rows: readonly Omit<VoteRow, 'hue'>[];
  readonly bar: Bar;
  /** The number of servers to the left of a partition. */
  readonly cut?: number;
}

interface Layout {
  readonly serverWidth: number;
  readonly serversTop: number;
  readonly serverHeight: number;
}

const SERVERS_LEFT = 92;
const ROW_HEIGHT = 44;
const PERSON_X: Readonly<Record<string, number>> = { p1: 242, p2: 392 };

/** The colors are those of the site's two themes. The picture has its own background, so either version suits any page. */
const STYLE = `text { font: 700 17px system-ui, Helvetica, Arial, sans-serif; fill: #24292f; text-anchor: middle }
.plain { font-size: 15px; font-weight: 400 } .left { text-anchor: start } .right { text-anchor: end } .white { fill: #fff }
@media (prefers-color-scheme: dark) {
text { fill: #dfdfd6 } [stroke="#24292f"] { stroke: #dfdfd6 } [fill="#fff"] { fill: #1b1b1f; stroke: #3c424d }
[fill="#f5f6f8"] { fill: #22242a } [fill="#e4edfa"] { fill: #14274a } [fill="#fdf0d3"] { fill: #3a2a08 } }`;
const RED = '#c8102e';
const GRAY = { fill: '#e6e8ec', text: '#24292f', wash: '#f5f6f8' };
const HUES: Readonly<Record<string, typeof GRAY>> = {
  'of-p1': { fill: '#1f5fbf', text: '#fff', wash: '#e4edfa' },
  'of-p2': { fill: '#f2a71b', text: '#241700', wash: '#fdf0d3' },
};

const colorsOf = (value: string | undefined) => HUES[hueOfValue(value)] ?? GRAY;
const serverX = ({ serverWidth }: Layout, index: number) => SERVERS_LEFT + (index + 0.5) * serverWidth;
const drawText = (x: number, y: number, text: string, classes = '') =>
  `<text x="${x}" y="${y}" class="${classes}">${escapeXml(text)}</text>`;

function drawChip(x: number, y: number, width: number, text: string, value: string | undefined): string {
  const colors = colorsOf(value);
  return (
    `<rect x="${x - width / 2}" y="${y - 13}" width="${width}" height="26" rx="4" fill="${colors.fill}"/>` +
    `<text x="${x}" y="${y + 6}" style="fill:${colors.text}">${escapeXml(text)}</text>`
  );
}

function drawPerson(desk: 'p1' | 'p2'): string {
  const x = PERSON_X[desk]!;
  return (
    `<g fill="${colorsOf(PEOPLE[desk]).fill}"><circle cx="${x}" cy="26" r="9"/><path d="M${x - 17} 56a17 17 0 0 1 34 0z"/></g>` +
    drawText(x + 24, 46, PEOPLE[desk], 'left')
  );
}

function drawLetter(layout: Layout, { desk, server, text, value }: Letter): string {
  const from = PERSON_X[desk]!;
  const to = serverX(layout, Number(server.slice(1)) - 1);
  const label = `${text} ${value}`;
  return (
    `<path d="M${from} 62L${to} ${layout.serversTop}" stroke="${colorsOf(PEOPLE[desk]).fill}" stroke-width="3"/>` +
    drawChip(from + (to - from) * 0.8, 128, 10 * label.length + 18, label, value)
  );
}

function drawServer(layout: Layout, note: string, index: number): string {
  const { serverWidth, serversTop, serverHeight } = layout;
  const x = serverX(layout, index);
  const look = note === 'down' ? `fill="${GRAY.wash}" stroke-dasharray="5 4"` : 'fill="none"';
  return (
    `<rect x="${x - serverWidth / 2 + 5}" y="${serversTop}" width="${serverWidth - 10}" height="${serverHeight}" rx="5" stroke="#8c959f" ${look}/>` +
    drawText(x, serversTop + 23, `Server ${index + 1}`) +
    drawText(x, serversTop + 42, note, 'plain')
  );
}

/** Draws one row of votes, with a band around the majority that has chosen a value. */
function drawRow(
  layout: Layout,
  { label, votes, chosen }: VotePicture['rows'][number],
  rowIndex: number,
): string {
  const y = layout.serversTop + 71 + rowIndex * ROW_HEIGHT;
  const parts = [drawText(16, y + 5, label, 'plain left')];
  if (chosen) {
    const { fill, wash } = colorsOf(chosen);
    const margin = layout.serverWidth / 2 - 13;
    const left = serverX(layout, votes.indexOf(chosen)) - margin;
    const right = serverX(layout, votes.lastIndexOf(chosen)) + margin;
    parts.push(
      `<rect x="${left}" y="${y - 19}" width="${right - left}" height="38" fill="${wash}" stroke="${fill}" stroke-width="2"/>`,
    );
  }
  for (const [index, vote] of votes.entries())
    if (vote) parts.push(drawChip(serverX(layout, index), y, 56, vote, vote));
  return parts.join('');
}

function drawBar({ tone, fact, knowledge }: Bar, top: number, width: number): string {
  const [look, color] =
    tone === 'broken' ? [`fill="${RED}"`, ' white'] : ['fill="none" stroke="#24292f"', ''];
  return (
    `<rect x="16" y="${top}" width="${width - 32}" height="44" rx="4" ${look}/>` +
    drawText(30, top + 28, fact, `left${color}`) +
    drawText(width - 30, top + 27, knowledge, `plain right${color}`)
  );
}

/** Says in words what a picture shows, for readers who cannot see it. */
export function describePicture({ rows, bar }: VotePicture): string {
  const describeVote = (vote: string, index: number) =>
    vote ? [`${vote === '?' ? 'unknown' : vote} on server ${index + 1}`] : [];
  const sentences = rows.map(
    ({ label, votes }) => `${label}: ${votes.flatMap(describeVote).join(', ') || 'no vote'}`,
  );
  return `${[...sentences, bar.fact, bar.knowledge].join('. ')}.`;
}

export function drawPicture(picture: VotePicture): string {
  const { letters, cards, rows, bar, cut } = picture;
  const layout: Layout = {
    serverWidth: cards.length > 3 ? 122 : 150,
    serversTop: letters ? 152 : 16,
    serverHeight: 52 + rows.length * ROW_HEIGHT,
  };
  const barTop = layout.serversTop + layout.serverHeight + 12;
  const width = SERVERS_LEFT + cards.length * layout.serverWidth + 11;
  const height = barTop + 58;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" role="img">`,
    `<title>${escapeXml(describePicture(picture))}</title>`,
    `<style>${STYLE}</style>`,
    `<rect x="0.5" y="0.5" width="${width - 1}" height="${height - 1}" rx="8" fill="#fff" stroke="#d5d9e0"/>`,
    ...(letters ? [drawPerson('p1'), drawPerson('p2')] : []),
    ...(letters ?? []).filter(({ isLost }) => !isLost).map((letter) => drawLetter(layout, letter)),
    ...cards.map(({ note }, index) => drawServer(layout, note, index)),
    ...rows.map((row, index) => drawRow(layout, row, index)),
    ...(cut
      ? [
          `<path d="M${serverX(layout, cut - 0.5)} 5V${barTop - 3}" stroke="${RED}" stroke-width="4" stroke-dasharray="9 5"/>`,
        ]
      : []),
    drawBar(bar, barTop, width),
    '</svg>',
    '',
  ].join('\n');
}
