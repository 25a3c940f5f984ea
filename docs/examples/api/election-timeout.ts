import { electionTimeoutFactor, leader } from 'synod/spec';

const BASE_TIMEOUT_MS = 150;
const minTimeoutMs = BASE_TIMEOUT_MS * electionTimeoutFactor({ ...leader.initial, attempts: 2 });
console.log(`wait between ${minTimeoutMs} and ${2 * minTimeoutMs} ms`); // wait between 600 and 1200 ms
