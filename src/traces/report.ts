import { z } from 'zod';

const count = z.int().min(0);

/** The report that `synod trace check --json` prints. See docs/traces.md. */
export const TraceReport = z.strictObject({
  format: z.literal('synod-trace-report/1'),
  system: z.enum(['paxos', 'multi-paxos', 'raft']),
  /**
   * The verdict is `holds` if a run of the specification explains every line, and `violated` if no run does
   * or if the lines contradict a requirement. It is `incomplete` if a bound or an early stop left the
   * question open, or if the trace is `vacuous`.
   */
  verdict: z.enum(['holds', 'violated', 'incomplete']),
  /** Present if every line is explained, but no actor has received a message from another actor. */
  vacuous: z.literal(true).optional(),
  /** The number of lines read, including the header if the format has one. */
  lines: count,
  /**
   * The number of lines that are explained, that is, matched by steps of the specification. The header is not
   * counted.
   */
  explained: count,
  /** The number of lines in a log of etcd's Raft library that are not events. `lines` does not count them. */
  ignored: count.optional(),
  /** What the verdict rests on, although the trace cannot show it. */
  assumptions: z.array(z.string()).optional(),
  bounds: z.strictObject({
    /** The maximum number of hidden steps, which no line records, between two lines of one actor. */
    bridge: count,
    /** The maximum number of lines by which the receipt of a message may precede its sending in the trace. */
    skew: count,
    /** The number of recent messages, and of recent slots, that the checker keeps in memory. */
    remember: count,
    /** The maximum number of hidden steps that the checker tries in order to explain one line. */
    attempts: count,
  }),
  /**
   * The hidden steps that the checker has inferred: `steps` is their number, and `first` describes the first
   * few.
   */
  bridged: z.strictObject({
    steps: count,
    first: z.array(z.strictObject({ actor: z.string(), beforeLine: z.string(), step: z.string() })),
  }),
  /**
   * The first line, in the order of the trace, that no run explains together with the lines before it. For
   * Raft, if that line waits for a message whose sender is blocked too, this is the line at the end of that
   * chain.
   */
  refusal: z
    .strictObject({
      /** The location of the line, such as `run.jsonl: line 17`. */
      place: z.string(),
      /**
       * The position of the line in the trace after merging all files. The header, if there is one, is line
       * 1.
       */
      line: count,
      actor: z.string(),
      /** A description of what the line records. */
      told: z.string(),
      /** The reason why the line cannot be explained. */
      because: z.string(),
      /** Descriptions of steps that would have been allowed instead. */
      allowed: z.array(z.string()),
      /**
       * A description of the bound that may have been too small to explain the line. It is absent if the line
       * is certainly wrong.
       */
      bound: z.string().optional(),
    })
    .optional(),
  /** The reason why the trace was not read to its end, if it was not. */
  stopped: z.string().optional(),
  /**
   * The requirements that the recorded votes, learned values, leaders or commits contradict, including those in unexplained
   * lines.
   */
  contradictions: z.array(
    z.strictObject({
      property: z.enum(['agreement', 'learned-is-chosen', 'one-leader-per-term', 'one-entry-per-index']),
      /** The location of the line that completes the contradiction. */
      place: z.string(),
      line: count,
      /** A description of the values that conflict. */
      facts: z.string(),
    }),
  ),
});
export type TraceReport = z.infer<typeof TraceReport>;
