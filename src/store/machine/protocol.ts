/** The versions of the protocol between nodes (../../node/contracts/node-protocol.ts) that changed the state of the store. */

/** The version that added leases and watches to the state. */
export const LEASE_PROTOCOL = 3;
/** The version that added the lease clock, which measures leases across changes of the leader. */
export const LEASE_CLOCK_PROTOCOL = 4;
