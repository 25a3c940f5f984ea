/**
 * The names that each built-in system had in Synod 0.5.0, separated by spaces. Checkpoints up to that release do not
 * list their contents, so this table speaks for them. It is frozen: never add a name, not even at a release.
 */
export const RELEASED_NAMES: Readonly<
  Record<string, Record<'properties' | 'coverageGoals' | 'bounds', string>>
> = {
  paxos: {
    properties: `validity agreement learned-is-chosen P1 P1a P2 P2a P2b P2c one-value-per-ballot
      installed-is-accepted accepted-is-promised promised-agrees only-grow refusal-heeded
      announcement-learned eventually-chosen recovers`,
    coverageGoals: `chosen learned adopted preempted two-pass-phase-1 chosen-twice acceptor-came-back
      learned-by-one`,
    bounds: `acceptors proposers learners ballots values crashes quorums allowDisjointQuorums learning
      distinguished nacks distinguishedProposer recovery`,
  },
  'multi-paxos': {
    properties: `validity agreement learned-is-chosen quorum-elects above-refusal refusal-justified
      refusal-deposes known-is-chosen decisions-known proposals-remembered reports-proposed within-window
      prefix no-gap in-order at-most-once same-replies decisions-kept decisions-announced votes-counted
      counted-as-named answer-suffices applied-in-reach one-reply linearizable reads-served
      reads-remembered follows-highest clock-heeded wait-bounded decision-in-reach removed-cannot-disturb
      one-configuration acceptors-of-the-log changes-known read-after-change P1a P2c one-value-per-ballot
      only-grow recovers`,
    coverageGoals: `chosen pipelined leader-changed hole-found no-op-chosen hole-filled-with-old-command
      preempted acceptor-came-back applied waiting retried behind window-moved snapshot-installed
      truncation-reported refused-as-truncated led-on-after-truncation deposed-by-heartbeat stale-heartbeat
      led-after-following caught-up caught-up-by-snapshot reconfigured applied-after-the-change
      changed-while-a-leader-falls change-survives-a-crash concurrent read-sees-a-write read-refused
      read-too-early`,
    bounds: `acceptors leaders replicas slots commands ballots window requests clients reads snapshots
      election catchUp reconfigure crashes quorums allowDisjointQuorums learning nacks recovery`,
  },
  'plain-multi-paxos': {
    properties: `validity agreement learned-is-chosen prefix no-gap in-order at-most-once same-replies
      decisions-kept decisions-announced votes-counted answer-suffices P1a P2c one-value-per-ballot
      recovers known-is-chosen decisions-known reports-proposed within-window`,
    coverageGoals: `chosen pipelined leader-changed hole-found no-op-chosen applied waiting retried
      window-moved`,
    bounds: `acceptors leaders replicas slots commands ballots window requests catchUp skip crashes
      learning nacks`,
  },
  'replicated-log': {
    properties: `validity agreement learned-is-decided prefix no-gap in-order at-most-once same-replies
      decision-in-reach`,
    coverageGoals: `all-decided all-applied waiting crashed-after-deciding`,
    bounds: `decider acceptors proposers replicas slots commands ballots crashes unrepaired`,
  },
  locks: {
    properties: `one-holder fencing`,
    coverageGoals: `taken-over late-end`,
    bounds: `attempts nodes lease time`,
  },
  raft: {
    properties: `state-machine-safety applied-once latest-term election-safety leader-append-only
      log-matching leader-completeness one-change-at-a-time snapshot-committed term-pre-voted fresh-reads
      eventually-committed`,
    coverageGoals: `elected committed leaders-of-two-terms entry-overwritten applied-by-follower
      voter-came-back change-committed snapshot-installed log-replaced snapshot-restored pre-vote-won
      query-answered query-failed`,
    bounds: `servers campaigns entries election crashes memberships snapshots preVote queries`,
  },
  'lamport-paxos': {
    properties: `agreement`,
    coverageGoals: `chosen`,
    bounds: `acceptors values ballots quorums allowDisjointQuorums`,
  },
  voting: {
    properties: `agreement one-value-per-ballot`,
    coverageGoals: `chosen`,
    bounds: `acceptors values ballots quorums allowDisjointQuorums`,
  },
  consensus: {
    properties: `agreement`,
    coverageGoals: `chosen`,
    bounds: `values`,
  },
};
