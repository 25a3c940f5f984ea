import { effectiveChanges, encodeChange, type LeaderState, leader, needsNewBallot } from 'synod/spec';

// A repeated request has been chosen twice, and the leader has proposed up to slot 7.
const changes = [5, 6].map((slot) => ({ slot, acceptors: ['a2', 'a3', 'a4'] }));
const state: LeaderState = { ...leader.initial, phase: 'lead', changes, chosenUpTo: 6, next: 8 };

const after = effectiveChanges(state.changes).at(-1)?.slot;
console.log(encodeChange(['a3', 'a4', 'a5'], { after })); // acceptors=a3,a4,a5 after 5
console.log(`new ballot: ${needsNewBallot({ changesAfter: 3 }, state)}`); // new ballot: true
