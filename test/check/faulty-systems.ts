/** The sources of a counter as each kind of system, with a place for each fault that a safeguard must notice. */
import { fixturePath } from '../fixtures.ts';

export interface Fault {
  /** Runs while the module is loaded. */
  readonly setUp?: string;
  /** Ends the counter's step, which has raised `self.x`. */
  readonly step?: string;
  /** What the invariant reads instead of `x`. */
  readonly view?: string;
  readonly limit?: number;
  /** The fault of faulty-relay.mjs. */
  readonly program?: 'no-restart' | 'unrepeatable' | 'silent' | 'changes-its-mind' | 'hangs';
}

export const relayCommand = ({ program }: Fault): string =>
  `node '${fixturePath('programs/faulty-relay.mjs')}' ${program ?? 'none'}`;

const writeModule = ({ setUp = '', step = '', limit = 3 }: Fault, body: string) => `
  import { design, program, protocol } from 'synod';
  let first;
  ${setUp}
  const limit = ${limit};
  const later = (work) => setTimeout(work, 3_600_000).unref();
  function count(self) { if (self.x >= limit) return; self.x += 1; ${step} }
  export default design({ parameters: {}, system() { ${body} } });`;

export function writeDesign(fault: Fault, hasProgram: boolean): string {
  const ticker = `program({ name: 'ticker', role: 'ticker', command: ${JSON.stringify(relayCommand(fault))},
    internal: () => [{ type: 'tick' }], budgets: { tick: 1 } }),`;
  return writeModule(
    fault,
    `const { actor, always, system, view } = protocol();
    const counter = actor('counter', { state: { x: 0 }, steps: { count }, crash(self) { self.x = 0; } });
    return system('counter', { actors: [${hasProgram ? ticker : ''} counter], crashes: 1,
      properties: [always('bounded', [view(counter, ({ x }) => ${fault.view ?? 'x'})], (x) => x <= limit)] });`,
  );
}

export const writeLowLevelSystem = (fault: Fault): string =>
  writeModule(
    fault,
    `const fact = { name: 'x', of: ['counter'], view: ({ state: { x } }) => ${fault.view ?? 'x'}, combine: ([x]) => x };
    return { name: 'counter', covers: [], rules: ['count'],
      actors: [{ name: 'counter', role: 'counter', initial: { x: 0 },
        internal: ({ x }) => (x < limit ? [{ type: 'count' }] : []),
        transition({ ...state }) { count(state); return { rule: 'count', state, send: [] }; } }],
      properties: [{ name: 'bounded', kind: 'requirement', statement: '',
        clauses: [{ facts: [fact], check: (x) => (x <= limit ? undefined : 'too large') }] }] };`,
  );
