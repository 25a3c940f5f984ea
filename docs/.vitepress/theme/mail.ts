/** What a page and its worker say to one another. */
import type { Progress } from '../../../model-check/index.ts';
import type { CheckSpec } from '../../../src/runs/check-spec.ts';
import type { Answer } from '../site/answer.ts';
import type { QuorumSizes } from '../site/fast-paxos.ts';

/** To the worker. Rules are answered by `progress` and a `Verdict` for each search; quorums by a `QuorumVerdict`. */
export type Request = CheckSpec | { readonly rules: string } | { readonly quorums: QuorumSizes } | 'stop';

/** Answers to a question: how it goes, and at last what is found or what is wrong. */
export type Response =
  { readonly progress: Progress } | { readonly found: Answer } | { readonly wrong: string };
