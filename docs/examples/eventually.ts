/**
 * Two-phase commit: does every participant come to know the outcome? Run it:
 *   node --import ./register.mjs docs/examples/eventually.ts
 */
import { eventually } from 'synod';
import repaired from './two-phase-commit.ts';
import unrepaired from './two-phase-commit-unrepaired.ts';

/** Messages arrive, and participants vote; the coordinator may crash. */
const isDue = ({ event }: { event: { type: string } }) => event.type === 'receive' || event.type === 'vote';

/** The coordinator forgets the votes in a crash, so the participants must send them again. */
const delivery = () => 'retransmitted' as const;

for (const system of [repaired, unrepaired]) {
  const everybodyKnows = system.properties.find(({ alwaysReachable }) => alwaysReachable)?.alwaysReachable;
  if (!everybodyKnows) throw new Error('expected a kind of state');
  const { verdict, counterexample } = eventually(system, { ...everybodyKnows, delivery }, isDue);
  console.log(`${system.name}: ${verdict}`);
  for (const step of counterexample?.steps ?? []) console.log(`  ${system.describe?.(step)}`);
}
