/**
 * Memoizes functions of the list in a slot. A *question*, such as the length, lets a run depend on less than the whole
 * list. A *change*, such as appending an element, lets a run write to a list that it has not read.
 */
import { IntArray } from '../containers/int-array.ts';
import { PairTable } from '../containers/pair-table.ts';
import { createStateInterner, type Interner } from '../tables/interner.ts';
import type { Slot } from './slots.ts';

interface Question {
  readonly slot: Slot;
  /** The index of the element that is asked for, or `LENGTH`. */
  readonly index: number;
  readonly answers: Interner<unknown>;
  /** 1 plus the id of the answer, indexed by the id of the slot's value. */
  readonly answerIds: IntArray;
}

interface Change {
  readonly slot: Slot;
  readonly shiftCount: number;
  readonly pushed: readonly unknown[];
}

/** Asks for the length, which is -1 if the value is no list. */
export const LENGTH = -1;

export class ListFunctions {
  readonly questions: Question[] = [];
  private readonly changes: Change[] = [];
  /** The number of a question, keyed by its field and by 1 plus its index. */
  private readonly questionNumbers = new PairTable();
  /** The number of a change that pushes nothing, keyed by its field and by its number of shifts. */
  private readonly shiftNumbers = new PairTable();
  /** The number of any other change, keyed by the change without its last push, and by the id of that element. */
  private readonly pushNumbers = new PairTable();
  /** The id of the changed value, keyed by the number of a change and by the id of the old value. */
  private readonly results = new PairTable();

  findQuestion(slot: Slot, index: number): number {
    let number = this.questionNumbers.get(slot.field, 1 + index);
    if (number === -1) {
      number =
        this.questions.push({ slot, index, answers: createStateInterner(), answerIds: new IntArray() }) - 1;
      this.questionNumbers.set(slot.field, 1 + index, number);
    }
    return number;
  }

  /** Returns the id of the answer. An element is asked for only after the length has shown that it exists. */
  answer(number: number, vector: Int32Array): number {
    const question = this.questions[number]!;
    const id = vector[question.slot.field]!;
    return (question.answerIds.get(id) || computeAnswer(question, id)) - 1;
  }

  findChange(slot: Slot, shiftCount: number, pushed: readonly unknown[]): number {
    const { changes, shiftNumbers, pushNumbers } = this;
    let number = shiftNumbers.get(slot.field, shiftCount);
    if (number === -1) {
      number = changes.push({ slot, shiftCount, pushed: [] }) - 1;
      shiftNumbers.set(slot.field, shiftCount, number);
    }
    for (let index = 0; index < pushed.length; index++) {
      const before = number;
      const element = slot.lists.idOfElement(pushed[index]);
      number = pushNumbers.get(before, element);
      if (number !== -1) continue;
      const all = [...changes[before]!.pushed, slot.lists.elements.values[element]];
      number = changes.push({ slot, shiftCount, pushed: all }) - 1;
      pushNumbers.set(before, element, number);
    }
    return number;
  }

  /** Returns the id of a slot's value after a change. */
  apply(number: number, id: number): number {
    const known = this.results.get(number, id);
    if (known !== -1) return known;
    const { slot, shiftCount, pushed } = this.changes[number]!;
    const list = slot.values.values[id] as readonly unknown[];
    const result = slot.values.id([...list, ...pushed].slice(shiftCount), list);
    this.results.set(number, id, result);
    return result;
  }
}

function computeAnswer({ slot, index, answers, answerIds }: Question, id: number): number {
  const list = slot.values.values[id];
  const length = Array.isArray(list) ? list.length : -1;
  const answer = index === LENGTH ? length : (list as unknown[])[index];
  answerIds.put(id, 1 + answers.id(answer, answer));
  return answerIds.data[id]!;
}
