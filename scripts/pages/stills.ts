/** What plain Markdown shows in place of each interactive figure of the site. */
import { checkQuorums } from '../../docs/.vitepress/site/fast-paxos.ts';
import { duel } from '../../docs/.vitepress/site/figures/duel.ts';
import { logScenes, SLOTS } from '../../docs/.vitepress/site/figures/log.ts';
import { sideBySide } from '../../docs/.vitepress/site/figures/raft.ts';
import { PEOPLE } from '../../docs/.vitepress/site/frame.ts';
import { OPENING_CHECK } from '../../docs/.vitepress/site/presets.ts';
import type { Log } from '../../spec/raft/log.ts';
import { formatCheckCommand } from '../../src/runs/check-spec.ts';
import { fence, renderTable } from '../markdown.ts';
import { embedPicture } from './pictures.ts';

function renderDuel(boWaits: boolean): string {
  const rows = duel(boWaits).map(({ desk, ballot, value, reply, bar }) => {
    const request = `asks for ${value ? `votes for ${value}` : 'promises'} in \`${ballot}\``;
    const response = { promised: 'promise', refused: '**refuse**', voted: `**vote: ${bar.fact}**` }[reply];
    return [desk === 'p1' ? request : '', response, desk === 'p2' ? request : ''];
  });
  return renderTable([PEOPLE.p1, 'the servers', PEOPLE.p2], rows, ['--:', ':-:', ':--']);
}

function renderLog(sceneName: string): string {
  const { rows, slots } = [...logScenes()].find(({ name }) => name === sceneName)!;
  const votesByServer = rows.map(({ note, votes }, index) => [
    `server ${index + 1}${note && ` (${note})`}`,
    ...votes.map((vote) => vote?.value ?? ''),
  ]);
  return renderTable(
    ['slot', ...SLOTS.map(String)],
    [...votesByServer, ['*status*', ...slots.map((status) => `*${status || 'free'}*`)]],
  );
}

function renderRaftAndPaxos(): string {
  const frames = sideBySide(false);
  const renderServer = (log: Log, note: string) =>
    `${log.map(({ command, term }) => `${command}<sub>${term}</sub>`).join(' ')}${note && ` (${note})`}`;
  const servers = frames[0]!.cards.map((_, index) => `server ${index + 1}`);
  const raftRows = frames.map(({ cards }, index) => [
    `term ${index + 1}`,
    ...cards.map(({ log, note }) => renderServer(log, note)),
  ]);
  const paxosRows = frames.map(({ cards, paxos }, index) => [
    `ballot ${index + 1}`,
    ...cards.map(({ note }, server) => renderServer(paxos[server]!, note)),
  ]);
  return `${renderTable(['Raft', ...servers], raftRows)}\n\n${renderTable(['Paxos', ...servers], paxosRows)}`;
}

async function renderFastQuorums(): Promise<string> {
  const majorities = { acceptors: 3, phase1: 2, classic: 2, fast: 2 };
  const rows: string[][] = [];
  for (const sizes of [majorities, { ...majorities, fast: 3 }, { ...majorities, phase1: 3 }]) {
    const { verdict, violation } = await checkQuorums(sizes);
    rows.push([...Object.values(sizes).map(String), violation ? `${verdict}: ${violation}` : verdict]);
  }
  return renderTable(['acceptors', 'phase 1 quorum', 'classic quorum', 'fast quorum', 'verdict'], rows);
}

/** Returns the Markdown that stands for a component, given its tag. */
export async function renderStill(page: string, tag: string): Promise<string> {
  const picture = (name: string) => embedPicture(page, name);
  const stills: Record<string, () => (string | Promise<string>)[]> = {
    '<LastSeat />': () => [
      picture('sold-once'),
      '*The picture shows the end of a correct sale. To play the figures step by step, [open the site](../install.md#open-the-site).*',
    ],
    '<LastSeat opens-sold-twice />': () => [picture('sold-twice')],
    '<MajoritiesFigure />': () => [picture('majorities')],
    '<LatecomerFigure />': () => [picture('latecomer')],
    '<DuelFigure />': () => [
      'Both retry at once:',
      renderDuel(false),
      'Bo waits before he retries:',
      renderDuel(true),
    ],
    '<LogFigure />': () => [
      'When server 1 has just crashed:',
      renderLog('Crash'),
      'When server 2 has taken over, and has repaired the log:',
      renderLog('Retry'),
    ],
    '<PartitionFigure />': () => [
      picture('partition'),
      'After the network has healed:',
      picture('partition-healed'),
    ],
    '<RaftFigure />': () => [renderRaftAndPaxos()],
    '<RaftVotesFigure />': () => [picture('raft-votes')],
    '<SandboxFigure />': () => [
      'The picture shows the votes at that moment. Bo’s three requests are still on their way.',
      picture('sandbox'),
    ],
    '<FastPaxosQuorums />': () => [renderFastQuorums()],
    '<RuleEditor />': () => [
      'The editor is on [the site](install.md#open-the-site). In a clone, [edit the acceptor and check it](run-paxos.md#3-break-a-rule).',
    ],
    '<CheckAny />': () => [
      'The form is on the site, which [`synod explore`](install.md#open-the-site) opens. In a terminal, this command runs its first example:',
      fence('sh', formatCheckCommand(OPENING_CHECK)),
    ],
    '<RunExplorer />': () => [
      'The explorer is on the site, which [`synod explore`](install.md#open-the-site) opens. It shows runs such as [the one in the first lesson](reading/index.md#how-to-read-a-check).',
    ],
    '<SourceViewer />': () => [
      'The site shows source files on this page. In the repository, start with [the specification](reading/specification.md).',
    ],
  };
  const render = stills[tag];
  if (!render)
    throw new Error(`${page}: ${tag}: expected a component that has a still in scripts/pages/stills.ts`);
  return (await Promise.all(render())).join('\n\n');
}
