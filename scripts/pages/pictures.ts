/** The still pictures of the manual. Each shows one moment in the run of a figure of the site. */
import { stories } from '../../docs/.vitepress/site/figures/front.ts';
import { latecomer } from '../../docs/.vitepress/site/figures/latecomer.ts';
import { overlap } from '../../docs/.vitepress/site/figures/majorities.ts';
import { Partition } from '../../docs/.vitepress/site/figures/partition.ts';
import type { RuleName } from '../../docs/.vitepress/site/figures/picture.ts';
import { asVotes, firstSale } from '../../docs/.vitepress/site/figures/raft.ts';
import { sandbox } from '../../docs/.vitepress/site/figures/sandbox.ts';
import { linkFrom } from '../markdown.ts';
import { describePicture, drawPicture, type VotePicture } from './vote-picture.ts';

const findScene = (rule: RuleName, name: string) => stories()[rule].find((scene) => scene.name === name)!;

function showMajorities(): VotePicture {
  const asked = ['a3', 'a4', 'a5'];
  const { all, rows, bar } = overlap(['a1', 'a2', 'a3'], asked);
  return {
    cards: all.map((id) => ({ note: asked.includes(id) ? 'asked by Bo' : '' })),
    rows: rows.slice(0, 1),
    bar,
  };
}

function showLatecomer(choice?: string): VotePicture {
  const asked = ['a1', 'a2', 'a3'];
  const { cards, rows, bar } = latecomer(asked, choice);
  return { cards: cards.map(({ id }) => ({ note: asked.includes(id) ? 'asked' : 'not asked' })), rows, bar };
}

/** Shows the logs after one round of bookings for each position of the partition, where 0 means none. */
function showPartition(cuts: readonly number[]): VotePicture {
  const cluster = new Partition();
  const { servers, bar, cut } = cuts.map((position) => cluster.book(position)).at(-1)!;
  const rows = servers[0]!.entries.map(({ slot }, index) => ({
    label: `Slot ${slot}`,
    votes: servers
      .map(({ entries }) => entries[index]!)
      .map(({ name, isLearned }) => (name && !isLearned ? `${name}?` : name)),
  }));
  return { cards: servers, rows: rows.filter(({ votes }) => votes.some(Boolean)), bar, cut };
}

function showSandbox(): VotePicture {
  const deliveries = ['prepare', 'promise', 'accept', 'accepted'].flatMap((type) =>
    ['a1', 'a2'].map((server) => ({ deliver: `${type} 1.p1 ${server}` })),
  );
  return sandbox([{ start: 'p1' }, { start: 'p2' }, ...deliveries], []);
}

const PICTURES: Readonly<Record<string, () => VotePicture>> = {
  'sold-once': () => findScene('own-value', 'Rule on'),
  'sold-twice': () => findScene('own-value', 'Rule off'),
  majorities: showMajorities,
  latecomer: () => showLatecomer(),
  'latecomer-revealed': () => showLatecomer('Bo'),
  partition: () => showPartition([0, 2, 2]),
  'partition-healed': () => showPartition([0, 2, 2, 0]),
  'raft-sale': firstSale,
  'raft-votes': () => [...asVotes()].find(({ name }) => name === 'No-op')!,
  sandbox: showSandbox,
};

/** The picture that the README shows stands next to the manual. */
const pathOf = (name: string) => `${name === 'sold-twice' ? 'docs' : 'docs/reading/pictures'}/${name}.svg`;

export function drawPictures(): [path: string, svg: string][] {
  return Object.entries(PICTURES).map(([name, show]) => [pathOf(name), drawPicture(show())]);
}

export function embedPicture(page: string, name: string): string {
  const show = PICTURES[name];
  if (!show) throw new Error(`${page}: picture ${name}: expected one of ${Object.keys(PICTURES).join(', ')}`);
  return `![${describePicture(show())}](${linkFrom(page, pathOf(name))})`;
}
