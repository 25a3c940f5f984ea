import type { CheckSpec } from '../../../src/runs/check-spec.ts';
import type { QuorumSizes } from '../site/fast-paxos.ts';
import type { Request, Response } from './mail.ts';

export interface Asking {
  /** Ends the check: the answer says how far it came. */
  readonly stop: () => void;
  /** Ends it at once, without an answer. */
  readonly forget: () => void;
}

/** Asks the checker, in a worker of its own; `receive` gets its progress, and at last the answer or what is wrong. */
export function ask<Result = Response>(
  question: CheckSpec | { readonly quorums: QuorumSizes },
  receive: (response: Result | { readonly wrong: string }) => void,
): Asking {
  let worker: Worker | undefined;
  let isStopped = false;
  let isForgotten = false;
  const begin = async () => {
    // Kept in the page once it is there, so that later checks need no network.
    const { default: Checker } = await import('./worker.ts?worker&inline');
    if (isForgotten) return;
    const checker = new Checker();
    worker = checker;
    checker.onmessage = ({ data }: MessageEvent<Result & object>) => {
      // Ending the worker frees the memory of its search.
      if (!('progress' in data)) checker.terminate();
      receive(data);
    };
    checker.onerror = ({ message }) => {
      checker.terminate();
      receive({ wrong: message || 'the checker could not be started' });
    };
    // What Vue hands out are proxies, which do not go through a message.
    checker.postMessage(JSON.parse(JSON.stringify(question)));
    if (isStopped) checker.postMessage('stop' satisfies Request);
  };
  begin().catch((error) => receive({ wrong: `the checker could not be loaded: ${error}` }));
  return {
    stop: () => {
      isStopped = true;
      worker?.postMessage('stop' satisfies Request);
    },
    forget: () => {
      isForgotten = true;
      worker?.terminate();
    },
  };
}
