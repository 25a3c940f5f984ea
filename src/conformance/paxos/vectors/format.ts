/**
 * The published format of Paxos test vectors (see docs/vectors.md). A set of vectors consists of a manifest,
 * and of files for each actor that have one vector on each line.
 */
import { z } from 'zod';
import { Message, PaxosConfiguration, ProposerEvent } from '../../../../spec/index.ts';
import { Self } from '../../programs/protocol.ts';

const count = z.int().min(0);
const sha256 = z.string().regex(/^[0-9a-f]{64}$/);

/** One input of the actor, written as in the protocol of external programs, with the expected messages. */
export const VectorStep = z.discriminatedUnion('type', [
  z.strictObject({
    type: z.literal('step'),
    event: ProposerEvent,
    /** The messages that the actor must send, unless they are also in `may`. */
    send: z.array(Message),
    /** The optional messages, which the actor may send or omit. The field is absent if there are none. */
    may: z.array(Message).optional(),
  }),
  /** A crash and restart, during which the actor sends nothing. */
  z.strictObject({ type: z.literal('restart'), send: z.array(Message).length(0) }),
]);

/** One test vector: a sequence of steps that starts in the actor's initial state. */
export const VectorLine = z.strictObject({
  /**
   * How many steps, from the start, also occur in some run of the system. The last of them is the call under
   * test. The remaining steps, the *suffix*, check that this call has led to the right state. The number is 0
   * in a vector that tests the initial state.
   */
  reached: count,
  steps: z.array(VectorStep).min(1),
});
export type VectorLine = z.infer<typeof VectorLine>;

/** The contents of `manifest.json`. */
export const VectorManifest = z.strictObject({
  format: z.literal('synod-vectors/1'),
  /** The bounds. The vectors cover every step of every interleaving within these bounds. */
  configuration: PaxosConfiguration,
  /**
   * The parameter of the W-method: the vectors are designed for an implementation that has at most this many
   * more states than Synod's role.
   */
  extraStates: z.literal(0),
  files: z.array(
    z.strictObject({
      file: z.string(),
      /** The identity of the actor, as in the `reset` call of the protocol of external programs. */
      self: Self,
      /** The number of vectors in the file. */
      vectors: count,
      /** The total number of steps in these vectors. */
      steps: count,
      /** The number of distinct local states of the actor in all interleavings, or in a file of large inputs. */
      states: count,
      /** The number of distinct calls, that is, pairs of a local state and an input, counted likewise. */
      questions: count,
      /** The number of input sequences that identify a state, not counting replacements for inconsistent ones. */
      suffixes: count,
      /** The SHA-256 digest of the file. */
      sha256,
    }),
  ),
  /** The SHA-256 digest of a text that has the digest of each file on a line of its own. */
  digest: sha256,
});
export type VectorManifest = z.infer<typeof VectorManifest>;
