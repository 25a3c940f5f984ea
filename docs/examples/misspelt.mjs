// The property reads `charge`, but the field is `charged`. No run can violate the property, so the check gives a warning.
import { protocol } from 'synod';

const { actor, always, system } = protocol();

const bank = actor('bank', {
  state: { charged: 0 },
  steps: {
    charge(self) {
      if (self.charged < 2) self.charged += 1;
    },
  },
});

export default system('bank', {
  actors: [bank],
  properties: [always('charged at most once', [bank], ({ charge }) => charge !== 2)],
});
