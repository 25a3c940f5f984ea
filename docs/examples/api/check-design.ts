import { check } from 'synod';
import orders from './orders.ts';

const { verdict, counterexample } = await check(orders.with({ deduplicates: false }));
console.log(`${verdict}: ${counterexample?.property}`);
for (const { number, text } of counterexample?.steps ?? []) console.log(number, text);
