/** Keeps the result of the check from which the reader has gone to the explorer, so that Back shows the result again. */
import type { Answer } from '../site/answer.ts';

let left: { readonly command: string; readonly answer: Answer } | undefined;

export function keepAnswer(command: string, answer: Answer): void {
  left = { command, answer };
}

export const findKeptAnswer = (command: string): Answer | undefined =>
  left?.command === command ? left.answer : undefined;
