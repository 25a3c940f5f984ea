/** The checker in a thread of its own. */
import './older-browsers.ts';
import { answer } from '../site/answer.ts';
import { checkRules } from '../site/edited-rules.ts';
import { checkQuorums } from '../site/fast-paxos.ts';
import type { Request, Response } from './mail.ts';

let stop = new AbortController();
const respond = (response: Response) => self.postMessage(response);

self.onmessage = async ({ data }: MessageEvent<Request>) => {
  if (data === 'stop') return stop.abort();
  if ('rules' in data) {
    stop = new AbortController();
    const verdict = await checkRules(data.rules, {
      signal: stop.signal,
      onProgress: () => self.postMessage('progress'),
      onInterimVerdict: (interim) => self.postMessage(interim),
    });
    return self.postMessage(verdict);
  }
  try {
    if ('quorums' in data) return self.postMessage(await checkQuorums(data.quorums));
    const found = await answer(data, {
      signal: stop.signal,
      maxMemory: 2 ** 30,
      onProgress: (progress) => respond({ progress }),
    });
    respond({ found });
  } catch (error) {
    respond({ wrong: error instanceof Error ? error.message : String(error) });
  }
};
