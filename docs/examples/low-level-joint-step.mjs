const createApprover = (name) => ({
  name,
  role: 'approver',
  initial: { hasApproved: false },
  internal: ({ hasApproved }) => (hasApproved ? [] : [{ type: 'approve' }]),
  transition: () => ({ rule: 'approve', state: { hasApproved: true }, send: [] }),
});

const shop = {
  name: 'shop',
  role: 'shop',
  initial: { parcels: 0 },
  transition: (state) => ({ rule: 'ship', state: { parcels: state.parcels + 1 }, send: [] }),
};

// `view` picks a part of each actor in `of`. `events` gets the shop's own local state and those views, and returns
// the events that are now possible. The shop's `transition` handles such an event like any other.
const shipWhenApproved = {
  name: 'ship when approved',
  actor: 'shop',
  of: ['bank', 'warehouse'],
  view: ({ state }) => state.hasApproved,
  events: (self, approvals) =>
    self.state.parcels === 0 && approvals.every(Boolean) ? [{ type: 'ship' }] : [],
};

export default {
  name: 'approvals',
  covers: ['one order'],
  actors: [createApprover('bank'), createApprover('warehouse'), shop],
  jointSteps: [shipWhenApproved],
  rules: ['approve', 'ship'],
  properties: [
    {
      name: 'ships-once',
      kind: 'requirement',
      statement: 'An order is shipped at most once.',
      step: ({ rule, before }) =>
        rule === 'ship' && before.state.parcels > 0 ? 'a second parcel' : undefined,
    },
  ],
};
