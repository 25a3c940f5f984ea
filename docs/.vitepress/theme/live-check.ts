import type { Verdict } from '../site/edited-rules.ts';
import { rules as shipped } from '../site/rules.ts';
import type { Request } from './mail.ts';

/** Milliseconds of silence that mean a rule does not return. A long check reports progress every second. */
const PATIENCE = 5000;
const ENDLESS = `No answer after ${PATIENCE / 1000} seconds: is there a loop that never ends?`;

/** Checks rules while they are typed, in a worker that stays. Of several texts the last one wins. */
export function liveCheck(receive: (verdict: Verdict) => void) {
  let worker: Promise<Worker> | undefined;
  let isBusy = false;
  /** The worker, while it checks a text. */
  let running: Worker | undefined;
  let waiting: string | undefined;
  let timer: ReturnType<typeof setTimeout> | undefined;

  async function next() {
    isBusy = true;
    worker ??= warmWorker();
    const checker = await worker;
    const rules = waiting as string;
    waiting = undefined;
    checker.onmessage = ({ data }: MessageEvent<Verdict | 'progress'>) => {
      if (data === 'progress') return watch();
      if (data.kind !== 'searching') return finish(data);
      watch();
      if (waiting === undefined) receive(data);
    };
    running = checker;
    checker.onerror = ({ message }) => fail(message);
    watch();
    checker.postMessage({ rules } satisfies Request);
  }
  function watch() {
    clearTimeout(timer);
    timer = setTimeout(() => fail(ENDLESS), PATIENCE);
  }
  function finish(verdict: Verdict) {
    clearTimeout(timer);
    isBusy = false;
    running = undefined;
    if (waiting === undefined) receive(verdict);
    else start();
  }
  function fail(sentence: string) {
    end();
    finish({ kind: 'error', sentence });
  }
  const start = () => {
    next().catch((error) => {
      waiting = undefined;
      fail(`The checker could not be loaded: ${error}`);
    });
  };
  function end() {
    clearTimeout(timer);
    worker?.then(
      (checker) => checker.terminate(),
      () => {},
    );
    worker = undefined;
  }
  return {
    check(rules: string) {
      waiting = rules;
      running?.postMessage('stop' satisfies Request);
      if (!isBusy) start();
    },
    end,
  };
}

/** A worker that has run the small search once: whatever takes long from now on is due to an edit. */
async function warmWorker(): Promise<Worker> {
  const { default: Checker } = await import('./worker.ts?worker&inline');
  const worker = new Checker();
  await new Promise((resolve, reject) => {
    worker.onmessage = ({ data }: MessageEvent<Verdict | 'progress'>) => {
      if (data === 'progress') return;
      if (data.kind === 'searching') worker.postMessage('stop' satisfies Request);
      else resolve(data);
    };
    worker.onerror = reject;
    worker.postMessage({ rules: shipped } satisfies Request);
  });
  return worker;
}
