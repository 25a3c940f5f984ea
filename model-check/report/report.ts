/**
 * The published formats of reports and counterexamples. They are defined as Zod schemas, from which the JSON
 * Schemas are generated.
 */
import { z } from 'zod';

const Json = z.json();
const count = z.int().min(0);

/**
 * The result of a check, or of one property.
 *
 * - `holds`: the property holds in every reachable state and for every step.
 * - `violated`: some run violates the property.
 * - `incomplete`: the check found no violation, but did not show that the property holds.
 */
export const Verdict = z.enum(['holds', 'violated', 'incomplete']);
export type Verdict = z.infer<typeof Verdict>;

/** A field of an actor's state that a step changed. */
const ChangedField = z.strictObject({
  actor: z.string(),
  /** The name of the field. It is empty if the actor's state is not an object. */
  field: z.string(),
  /** The value before the step. Absent if the step added the field. */
  from: Json.optional(),
  /** The value after the step. Absent if the step removed the field. */
  to: Json.optional(),
});

/** One step of a counterexample. */
export const CounterexampleStep = z.strictObject({
  /** The position of the step in the run, starting at 1. */
  number: z.int().min(1),
  /** The actor that takes the step. If several actors take the step together, this is the first of them. */
  actor: z.string(),
  role: z.string(),
  /** The rule that fired, or null if no rule applied. */
  rule: z.string().nullable(),
  /** The event that the actor handled. */
  event: Json,
  /** The received message, or null if the event is not the receipt of a message. */
  message: Json.nullable(),
  /** The messages that the step added to the network or sent over ordered links. */
  sent: z.array(Json),
  /**
   * The messages that the step sent although they were already in the network. Present only if there are any,
   * and the system describes its messages, as every system that is written with `protocol` does.
   */
  resent: z.array(Json).optional(),
  changed: z.array(ChangedField),
  /** A description of the step for people to read. */
  text: z.string(),
});
export type CounterexampleStep = z.infer<typeof CounterexampleStep>;

/** A run that violates a property. */
export const Counterexample = z.strictObject({
  /** The name of the violated property. */
  property: z.string(),
  /** The statement of the violated property. */
  statement: z.string(),
  /**
   * The state of each actor at the start of the run. Present only if the system has several initial states.
   */
  initial: z.record(z.string(), Json).optional(),
  /**
   * The number of steps. Unless `isShortest` is false, no shorter run violates the property. If the report has `restricted`, this applies
   * only to the explored runs. The counterexample of a random walk need not be shortest, and for an
   * `eventually` property only the path to the cycle is.
   */
  length: count,
  /** Present if a shorter run may violate the property, because the search that found the run is not breadth-first. */
  isShortest: z.literal(false).optional(),
  steps: z.array(CounterexampleStep),
  /**
   * The number of steps in the cycle that ends the run, or 0 if the run may stop after its last step. Present
   * only for an `eventually` property.
   */
  repeated: count.optional(),
  /**
   * Present if the run shows that servers do not recover. The faults end before the step `start`. From then on,
   * the servers in `connected` run a fair schedule, whose rounds are alike from the step `repeatsFrom` on.
   */
  recovery: z
    .strictObject({
      connected: z.array(z.string()),
      start: count,
      repeatsFrom: count,
      /** The number of the walk, and the size of its cluster. The report may have other configurations too. */
      walk: count.optional(),
      servers: count.optional(),
      /** What else may cause the stall, if not a bug. The run is then that of a warning, and not of a violation. */
      doubt: z.string().optional(),
    })
    .optional(),
  /** A description of what is wrong at the end of the run. */
  facts: z.string(),
});
export type Counterexample = z.infer<typeof Counterexample>;

/** A response in a counterexample that differs from the response of the correct actor. */
const DifferingResponse = z.strictObject({
  actor: z.string(),
  role: z.string(),
  /** The number of the first step of the counterexample in which the actor gives this response. */
  step: z.int().min(1),
  /** A description of the actual response and the expected response. */
  text: z.string(),
  /** The description as separate sentences: what the actor had received, what it did, and what it should have done. */
  lines: z.array(z.string()).optional(),
  /** A test vector that the actor fails, in the format that `synod vectors` writes. */
  vector: Json,
});

/** What a check of external programs has done and has left out, in a few phrases. `covers` has the details. */
const Scope = z.strictObject({
  searched: z.array(z.string()),
  sampled: z.array(z.string()),
  notChecked: z.array(z.string()),
  assumed: z.array(z.string()),
});

/** The result of checking one system. */
export const Report = z.strictObject({
  format: z.literal('synod-report/1'),
  /** The name of the system. */
  system: z.string(),
  /** The bounds and settings from which the system was built. */
  configuration: z.record(z.string(), Json),
  /** The name of the mutant that was checked in place of the correct system, or null. */
  mutant: z.string().nullable(),
  verdict: Verdict,
  /** The reason why the check ended before it had explored everything, or null if it did not end early. */
  stopped: z.string().nullable(),
  /**
   * The fields of actors' states that keep growing during a random walk, and so may be unbounded. Present
   * only for an incomplete check. `field` is a path of member names, in which `[]` stands for the elements of
   * a list. `size` is the greatest length or amount that the field reached on the walk. For a link that keeps growing,
   * `actor` is `from->to`, and `field` is `sent`.
   */
  growing: z.array(z.strictObject({ actor: z.string(), field: z.string(), size: z.number() })).optional(),
  /** Descriptions of what a verdict of `holds` covers, such as bounds and faults. */
  covers: z.array(z.string()),
  /** Present in the check of a role or of whole servers, unless the verdict is `violated`. */
  scope: Scope.optional(),
  /** Present if the roles of a port were checked one by one. A role without a `verdict` was not reached. */
  roles: z
    .array(
      z.strictObject({
        role: z.string(),
        verdict: z.enum(['holds', 'violated', 'incomplete']).optional(),
        /** The rules of Synod's plain role that the program lacks. Absent unless the check has shown that. */
        missingRules: z.array(z.string()).optional(),
      }),
    )
    .optional(),
  /**
   * A description of the explored runs, if the system restricts the search to some of the runs within its
   * bounds. The verdict is then never `holds`, and a counterexample is the shortest among the explored runs.
   */
  restricted: z.string().optional(),
  /** The number of distinct states found. With symmetry reduction, each orbit counts as one state. */
  distinctStates: count,
  /**
   * Present with symmetry reduction. `order` is the number of renamings in the symmetry group, and
   * `represented` is the number of states that the explored states stand for.
   */
  symmetry: z.strictObject({ order: count, represented: count }).optional(),
  /**
   * The result of the reduction of receive-only actors. Present with the option `passive`. If the reduction
   * applies, `distinctStates` and `transitions` count only the explored actors.
   */
  passive: z
    .strictObject({
      /** The receive-only actors, whose states were derived instead of explored. */
      actors: z.array(z.string()),
      /** The number of states of the whole system, including the receive-only actors. */
      represented: count,
      /** The reason why each other actor is not receive-only, keyed by the actor's name. */
      others: z.record(z.string(), z.string()),
      /**
       * The reason why the reduction was abandoned and all actors were explored. Absent if it was not
       * abandoned.
       */
      undone: z.string().optional(),
    })
    .optional(),
  /** Each reduction that the option `reduce` has considered. `skipped` is the reason why it did not run. */
  reductions: z
    .array(
      z.strictObject({
        name: z.enum(['dead-messages', 'symmetry', 'receive-only', 'covering']),
        skipped: z.string().optional(),
      }),
    )
    .optional(),
  /**
   * Present if dead messages were forgotten. States that differ only in such messages then count as one, in all
   * figures of the report, and the length of a run to a coverage goal may be longer than the shortest.
   */
  deadMessages: z
    .strictObject({
      /** The number of times that the search ran to its end. All but the last dropped a message too early. */
      passes: count,
      /** The actors whose sent messages were all kept, because some function reads the list `sent` itself. */
      keptInFull: z.array(z.string()),
      /**
       * Present if a limit stopped the search before it had verified that the forgotten messages are dead. A
       * violation is still real, but the search may have missed runs of any length.
       */
      unverified: z.boolean().optional(),
    })
    .optional(),
  /**
   * Present if the covering search ran. `distinctStates` then counts the states that it kept, and `combinations` the
   * distinct states without their networks. `diameter` leaves out the steps that only send, and no length is minimal.
   */
  covering: z.strictObject({ combinations: count }).optional(),
  /** Statistics and findings for each external program. Present if external programs play some actors. */
  foreign: z
    .array(
      z.strictObject({
        role: z.string(),
        actors: z.array(z.string()),
        /** The command line that starts the program. */
        command: z.string(),
        /**
         * How the program handles its state.
         *
         * - `stateless`: the program receives its state with each call.
         * - `stateful`: the program keeps its state and reports it.
         * - `history`: the program keeps its state without reporting it.
         */
        kind: z.enum(['stateless', 'stateful', 'history']),
        /** The number of distinct calls, including the calls for initial states. */
        questions: count,
        /** The total number of lines sent to the program. */
        lines: count,
        /** The number of calls that were repeated, in a different order and in a new process. */
        repeated: count,
        /**
         * The calls that can be repeated after a different path to the same state. `of` is the number of such
         * calls, and `asked` is the number that were repeated.
         */
        otherWays: z.strictObject({ asked: count, of: count }).optional(),
        /** Misbehaviour of the program outside of the algorithm. */
        findings: z.array(
          z.strictObject({
            /**
             * The kind of misbehaviour.
             *
             * - `malformed`: a response has invalid content.
             * - `garbage`: the output is not a response to a call.
             * - `death`: the process ended.
             * - `hang`: the program did not respond in time.
             * - `differs`: the program responded differently to the same call.
             * - `grows`: the program's state keeps growing.
             */
            kind: z.enum(['malformed', 'garbage', 'death', 'hang', 'differs', 'grows']),
            actor: z.string(),
            /** One sentence that describes the finding and names the call. */
            text: z.string(),
          }),
        ),
      }),
    )
    .optional(),
  /** Only saved reports have this field, which the option `--lock` wrote up to 0.12.0. */
  lock: Json.optional(),
  /** The number of explored steps that change the state. */
  transitions: count,
  /**
   * The greatest depth of any state, where the depth is the length of the shortest run to the state. For an
   * unfinished check, this is the greatest depth reached.
   */
  diameter: count,
  /**
   * The number of expanded states without a successor, and the depth of the nearest. Such a state is a deadlock,
   * an intended final state, or the end of the bounds. Absent if the search cannot count these states.
   */
  deadEnds: z.strictObject({ states: count, nearest: count.optional() }).optional(),
  /** The number of states that lie beyond a state constraint. `distinctStates` does not include them. */
  beyondConstraints: count.optional(),
  /** Likely mistakes in the system, such as a property that is trivially true. Absent if there are none. */
  warnings: z.array(z.string()).optional(),
  /** The same warnings, each with the name and the subject by which a system can accept it. */
  namedWarnings: z
    .array(z.strictObject({ name: z.string(), subject: z.string().optional(), text: z.string() }))
    .optional(),
  /** The names of the warnings that the system accepts. The report leaves such warnings out. */
  acceptedWarnings: z.array(z.string()).optional(),
  /** Present if the verdict is `incomplete` only because the check has warnings. */
  failedByWarnings: z.literal(true).optional(),
  /** The number of states that were found but not expanded. It is 0 if everything was explored. */
  frontier: count,
  /** The duration of the check. For a resumed check, this includes the time before the checkpoint. */
  seconds: z.number().min(0),
  statesPerSecond: z.number().min(0),
  peakMemoryBytes: count,
  /**
   * The engine that ran the search. Absent for the built-in engine. `peakMemoryBytes` excludes Spark's
   * memory.
   */
  engine: z.literal('spark').optional(),
  /** The number of states that each code path expanded. Like the timings, this depends on the machine. */
  paths: z
    .array(
      z.strictObject({
        /** The code path. `kernel` is the fast path, which is compiled to WebAssembly. */
        path: z.enum(['kernel', 'typescript']),
        threads: z.int().min(1),
        states: count,
        /** The reason why the kernel did not expand these states. */
        reason: z.string().optional(),
      }),
    )
    .optional(),
  /** The number of calls of transition functions. */
  questions: count,
  /** The result for each checked property. */
  properties: z.array(
    z.strictObject({
      name: z.string(),
      kind: z.enum(['requirement', 'lemma']),
      statement: z.string(),
      verdict: Verdict,
      /** The reason why this configuration is too small for the property to apply. Absent if it applies. */
      notApplicable: z.string().optional(),
      /** The length of the shortest counterexample, if the property is violated. */
      length: count.optional(),
      /** What a run must satisfy to count as fair. Present once a liveness property is decided. */
      assumptions: z.array(z.string()).optional(),
      /**
       * The number of states that cannot reach the property's goal state, and how many of them its `unless`
       * condition exempts. Present once an `alwaysReachable` property is decided. With receive-only actors,
       * only the states of the other actors are counted.
       */
      outOfReach: z.strictObject({ states: count, exempt: count }).optional(),
    }),
  ),
  /** The result for each coverage goal. */
  reached: z.array(
    z.strictObject({
      name: z.string(),
      statement: z.string(),
      reached: z.boolean(),
      /** The length of the shortest run that reaches the goal. */
      length: count.optional(),
      /** A shortest run that reaches the goal. Present for the goals that the option `goals` selects. */
      run: Counterexample.pick({ initial: true, isShortest: true, steps: true }).optional(),
      /**
       * The reason why this configuration is too small to reach the goal. Absent if the goal must be reached.
       */
      notApplicable: z.string().optional(),
    }),
  ),
  /** How often each rule fired. */
  rules: z.array(
    z.strictObject({
      name: z.string(),
      /** The number of distinct pairs of local state and event for which the rule fired. A search by slots counts the rule's transitions. */
      tabulated: count,
      /** The reason why the rule cannot fire in this configuration. Absent if the rule must fire. */
      idle: z.string().optional(),
    }),
  ),
  /**
   * A run that violates a property. Absent if there is no violation, or if the search for the run was cut
   * short.
   */
  counterexample: Counterexample.optional(),
  /** Present if the counterexample is a random walk of Paxos roles. A replay needs the `self` of each actor. */
  largeRun: z.strictObject({ selves: z.array(Json), labelSet: count.optional() }).optional(),
  /** The wrong responses: the responses that are to blame for the counterexample, if there are any. */
  guiltyAnswers: z
    .strictObject({
      /**
       * True if each wrong response violates the property by itself, when all other responses are correct.
       * False if the wrong responses violate the property together.
       */
      alone: z.boolean(),
      /** The wrong responses. */
      answers: z.array(DifferingResponse),
      /** Other responses in the run that differ from the correct ones, but were not found to be necessary. */
      others: z.array(DifferingResponse),
    })
    .optional(),
});
export type Report = z.infer<typeof Report>;
