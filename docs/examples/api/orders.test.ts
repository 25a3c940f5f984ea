import { assertHolds, assertVariants } from 'synod';
import { test } from 'vitest';
import orders from './orders.ts';

test('an order is shipped at most once', async () => {
  await assertHolds(orders);
});

test('each variant of the shop gets its expected verdict', async () => {
  await assertVariants(orders);
});
