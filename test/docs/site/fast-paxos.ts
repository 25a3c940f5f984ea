/** The box of the lesson "Since 2001" in which a reader sets the quorum sizes of Fast Paxos. */
import { expect, test } from 'vitest';
import { type OpenSite, visit } from '../site.ts';
import { synodReport } from './reports.ts';

export function testFastPaxosQuorums(open: OpenSite): void {
  test('the quorum sizes of Fast Paxos get the verdict of the command line', async () => {
    const { page, context, complaints } = await open.page();
    await visit(page, `${open.url}/examples/protocols/since-2001/`);
    const box = page.locator('.fast-paxos-quorums');
    const select = (name: string, size: number) =>
      box.getByRole('combobox', { name }).selectOption(String(size));
    const readCommand = async () => (await box.locator('.command').textContent()) ?? '';
    const readInequalities = () => box.locator('.inequality strong').allTextContents();

    await box.locator('.verdict.violated').waitFor();
    const steps = await box.locator('ol li').allTextContents();
    const { counterexample } = await synodReport(await readCommand());
    expect(steps).toHaveLength(counterexample?.length ?? -1);
    expect(await box.locator('.verdict').innerText()).toContain(counterexample?.facts);
    expect(steps).toContain('a1 votes for Ann in the fast ballot.');
    expect(steps.join()).not.toMatch(/undefined|\{/);
    expect(await readInequalities()).toEqual(['true', 'false']);

    // A quorum of four shrinks to three when the fourth acceptor is taken away.
    await select('Acceptors', 4);
    await select('Fast quorum', 4);
    await select('Acceptors', 3);
    await box.locator('.verdict.holds').waitFor();
    expect(await readCommand()).toContain(
      '--param acceptors=3 --param phase1=2 --param classic=2 --param fast=3',
    );
    const { distinctStates } = await synodReport(await readCommand());
    expect(await box.locator('.verdict').innerText()).toContain(
      `${distinctStates.toLocaleString('en-US')} states`,
    );
    expect(await readInequalities()).toEqual(['true', 'true']);
    expect(await box.locator('ol').count()).toBe(0);
    expect(complaints).toEqual([]);
    await context.close();
  });
}
