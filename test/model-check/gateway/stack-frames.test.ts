import { expect, test } from 'vitest';
import { parseStackFrames } from '../../../model-check/gateway/stack-frames.ts';

test.each(['/project (1)/lock (2).mjs', 'file:///project%20(1)/lock.mjs', 'C:\\Programs (x86)\\lock.mjs'])(
  'finds %s in every form of frame',
  (place) => {
    const frames = [
      `${place}:7:1`,
      `async ${place}:7:1`,
      `async load (${place}:7:1)`,
      'Array.map (<anonymous>)',
      `retry (slow) (${place}:7:1)`,
    ];
    expect(parseStackFrames(['Error', ...frames].join('\n    at '))).toEqual(
      [undefined, undefined, 'load', 'retry (slow)'].map((name) => ({ name, place, line: '7' })),
    );
  },
);
