/** Random commands for the key-value machine, whose replies and entries must be those of a plain `Map`. */
import type { KeyValueCommand } from '../../multi-paxos/key-value.ts';
import { BATCH_CHARACTERS, type Choices } from './choices.ts';
import { playMoves, type RandomCheck } from './run.ts';

type Operation = Exclude<KeyValueCommand, { op: 'all' }>;
type Result = { value: string | null } | { refused: string };

const LEMMAS = {
  'acts-as-a-map':
    'Each operation and each query replies as a map of strings would. An increment is exact for any number of digits.',
  'all-or-nothing': 'The operations of one command take effect together, or not at all if one is refused.',
};

const NUMERALS = ['0', '-1', '01', '1.0', '1e3', `${2 ** 53}`, '9'.repeat(40), `-${'9'.repeat(400)}`];

function perform(entries: Map<string, string>, operation: Operation): Result {
  const { key } = operation;
  const old = entries.get(key) ?? null;
  const write = (value: string) => {
    entries.set(key, value);
    return { value };
  };
  switch (operation.op) {
    case 'get':
      return { value: old };
    case 'delete':
      entries.delete(key);
      return { value: old };
    case 'set':
      if (operation.if === (old === null ? 'present' : 'absent'))
        return { refused: old === null ? 'absent' : 'exists' };
      return write(operation.value);
    case 'compare-and-set':
      return old === operation.expected ? write(operation.value) : { refused: 'differs' };
    case 'increment':
      if (old !== null && !/^-?(0|[1-9][0-9]*)$/.test(old)) return { refused: 'not a number' };
      return write(`${BigInt(old ?? 0) + BigInt(operation.by)}`);
  }
}

export const keyValueCheck: RandomCheck<keyof typeof LEMMAS> = {
  lemmas: LEMMAS,
  goals: [
    'a value larger than a batch is compared',
    'a number of more than 20 digits is incremented',
    'a command is refused after it has written',
    'the store has more than 512 keys',
  ],
  play(run, { values, moves }, { keyValue: machine }) {
    let state = machine.initial;
    let entries = new Map<string, string>();
    const chooseKey = (choose: Choices) => (choose.oneIn(3) ? choose.pick(values) : `k${choose.count(4)}`);
    const chooseValue = (choose: Choices) => choose.pick(choose.oneIn(2) ? values : NUMERALS);

    function chooseOperation(choose: Choices): Operation {
      const [key, value] = [chooseKey(choose), chooseValue(choose)];
      const expected = choose.oneIn(2) ? (entries.get(key) ?? null) : chooseValue(choose);
      return choose.pick<Operation>([
        { op: 'set', key, value },
        { op: 'set', key, value, if: choose.pick(['absent', 'present'] as const) },
        { op: 'get', key },
        { op: 'delete', key },
        { op: 'compare-and-set', key, expected, value },
        { op: 'increment', key, by: choose.pick([1, -1]) * choose.upTo(Number.MAX_SAFE_INTEGER) },
      ]);
    }

    function apply(command: KeyValueCommand): void {
      const { op: type, ...fields } = command;
      run.steps.push({ actor: 'the machine', event: { type, ...fields }, rule: null, sent: [] });
      const draft = new Map(entries);
      const operations = command.op === 'all' ? command.operations : [command];
      const results = operations.map((operation) => perform(draft, operation));
      const refusal = results.find((result) => 'refused' in result);
      const written = results.flatMap((result) => ('value' in result ? [result.value] : []));
      if (!refusal) entries = draft;

      const lemma = command.op === 'all' ? 'all-or-nothing' : 'acts-as-a-map';
      const actual = machine.apply(state, JSON.stringify(command));
      const expected = refusal ?? (command.op === 'all' ? { values: written } : results[0]);
      run.expectEqual(lemma, 'reply', JSON.parse(actual.reply), expected);
      run.expectEqual(
        lemma,
        'entries',
        actual.state,
        [...entries].sort(([a], [b]) => (a < b ? -1 : 1)),
      );
      state = actual.state;

      const { length } = written[0] ?? '';
      run.reach('a number of more than 20 digits is incremented', command.op === 'increment' && length > 20);
      run.reach(
        'a value larger than a batch is compared',
        command.op === 'compare-and-set' && (command.expected?.length ?? 0) > BATCH_CHARACTERS,
      );
      run.reach(
        'a command is refused after it has written',
        operations[0]?.op === 'set' && length > 0 && !!refusal,
      );
      run.reach('the store has more than 512 keys', entries.size > 512);
    }

    function query(choose: Choices): void {
      const key = chooseKey(choose);
      const reply = JSON.parse(`${machine.query?.(state, key)}`);
      run.expectEqual('acts-as-a-map', 'reply to a query', reply, { value: entries.get(key) ?? null });
    }

    const applyAll = (choose: Choices) =>
      apply({
        op: 'all',
        operations: Array.from({ length: choose.count(6) - 1 }, () => chooseOperation(choose)),
      });
    const fill = (choose: Choices) =>
      apply({
        op: 'all',
        operations: choose.range(1, 1200).map((n) => ({ op: 'set', key: `k${n}`, value: `${n}` })),
      });
    playMoves(moves, [
      [14, (choose) => apply(chooseOperation(choose))],
      [6, applyAll],
      [3, query],
      [1, fill],
    ]);
  },
};
