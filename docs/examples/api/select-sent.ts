import { check, type Fact, type Message, paxos, selectSent } from 'synod';

const selectVotedValue = (message: Message) => (message.type === 'accepted' ? message.value : undefined);

const votedValues: Fact<unknown, Message> = {
  name: 'voted values',
  of: ['a1', 'a2', 'a3'],
  view: (local) => selectSent(local, selectVotedValue),
  combine: (views) => [...new Set(views.flat())].sort(),
};

const atMostTwoValues = {
  name: 'at-most-two-values',
  kind: 'requirement' as const,
  statement: 'The acceptors vote for at most two values.',
  clauses: [
    {
      facts: [votedValues],
      check: (values: unknown) => ((values as string[]).length > 2 ? `votes for ${values}` : undefined),
    },
  ],
};

const report = await check({ ...paxos({ proposers: 2 }), properties: [atMostTwoValues] }, { reduce: true });
console.log(report.verdict, report.deadMessages?.keptInFull);
