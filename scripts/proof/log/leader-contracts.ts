/** The contracts of the full leader's three loops. */
import type { Formula } from '../../../spec/verification/proofs/theory.ts';
import { get, getBallot, getList, getNumber, type RoleProof } from '../protocol.ts';
import type { Contract } from '../translator/contracts.ts';
import type { Claims, Paths } from '../translator/paths.ts';
import type { Program } from '../translator/program.ts';
import { arrayOf, INT, schemaOf, shapeOf, struct } from '../translator/schemas.ts';
import { and, equals, implies, or } from '../translator/terms.ts';
import { asList, columnOf, type List, type Schema, termOf, type Value } from '../translator/values.ts';
import { forSlotsUpTo, getProposal, hasProposal, hasSlot, slotOf } from './chosen.ts';

const int = (value: Value): Formula => termOf(value, 'number');
const getStateSchema = (program: Program): Schema =>
  schemaOf(program.import('spec/multi-paxos/full/states.ts', 'LeaderState'));

/** Says that the list has a proposal in the slot, and none there that is below the ballot. */
export const hasNoLowerProposal = (proposals: List, slot: Formula, ballot: Formula, paths: Paths): Formula =>
  and(
    hasSlot(proposals, slot, paths),
    paths.every(
      proposals,
      (each) => `(=> (= ${slotOf(each)} ${slot}) (not (below ${getBallot(each)} ${ballot})))`,
    ),
  );

function describeHighestReported(program: Program): Contract {
  const { paths } = program;
  const fields = shapeOf(getStateSchema(program));
  return {
    parameters: [fields.get('promises') as Schema, INT],
    result: fields.get('reported') as Schema,
    ensures(result, promises, first) {
      const reports = columnOf(promises, 'value');
      const isReported = (vote: Value) => {
        const { S, N, V } = getProposal(vote);
        const isInSomeReport = paths.some(reports, (report) =>
          hasProposal(getList(report, 'accepted'), paths),
        );
        return `(let ((s ${S}) (m ${N}) (v ${V})) ${isInSomeReport})`;
      };
      const isKeptOrBeaten = (vote: Value) =>
        implies(
          `(>= ${slotOf(vote)} ${int(first)})`,
          hasNoLowerProposal(asList(result), slotOf(vote), getBallot(vote), paths),
        );
      return {
        'only reported votes are kept': paths.every(asList(result), isReported),
        'the highest vote of each slot is kept': paths.every(reports, (report) =>
          paths.every(getList(report, 'accepted'), isKeptOrBeaten),
        ),
      };
    },
  };
}

function describeMarkChosenUpTo(program: Program): Contract {
  const { paths } = program;
  const wasListed = (state: Value, slot: Formula) =>
    paths.some(getList(state, 'chosen'), (each) => equals(int(each), slot));
  const hasNoGap = (end: Value, state: Value, last: Value): Claims => {
    const oldEnd = getNumber(state, 'chosenUpTo');
    const isKnown = (slot: Formula) =>
      or(`(<= ${slot} ${oldEnd})`, `(<= ${slot} ${int(last)})`, wasListed(state, slot));
    return {
      'the decided prefix has no gap': and(`(>= ${int(end)} ${oldEnd})`, forSlotsUpTo(int(end), isKnown)),
    };
  };
  return {
    parameters: [getStateSchema(program), INT],
    result: struct({ chosenUpTo: INT, chosen: arrayOf(INT) }),
    ensures: (result, state, last) => ({
      ...hasNoGap(get(result, 'chosenUpTo'), state, last),
      'no slot is added': paths.every(getList(result, 'chosen'), (slot) => wasListed(state, int(slot))),
    }),
    loop: { accumulator: INT, holds: (end, _seen, state, last) => hasNoGap(end, state, last) },
  };
}

function describeHighestKnownSlot(program: Program): Contract {
  const { paths } = program;
  const holds = (last: Value, reported: List, state: Value): Claims => {
    const [index, lastProposed] = [int(last), `(- ${getNumber(state, 'next')} 1)`];
    return {
      'the read index is the last proposed or reported slot': and(
        `(>= ${index} ${lastProposed})`,
        paths.every(reported, (vote) => `(>= ${index} ${slotOf(vote)})`),
        or(equals(index, lastProposed), hasSlot(reported, index, paths)),
      ),
    };
  };
  return {
    parameters: [getStateSchema(program)],
    result: INT,
    ensures: (last, state) => holds(last, getList(state, 'reported'), state),
    loop: { accumulator: INT, holds },
  };
}

export const LEADER_CONTRACTS: RoleProof['contracts'] = {
  file: 'scripts/proof/log/leader-contracts.ts',
  functions: {
    'spec/multi-paxos/full/leader.ts#highestReported': describeHighestReported,
    'spec/multi-paxos/full/leader.ts#markChosenUpTo': describeMarkChosenUpTo,
    'spec/multi-paxos/full/reads.ts#highestKnownSlot': describeHighestKnownSlot,
  },
};
