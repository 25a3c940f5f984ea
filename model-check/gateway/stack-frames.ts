/** Reads the stack traces of V8. */

export interface StackFrame {
  /** The name of the function, which top-level code and anonymous functions lack. */
  readonly name: string | undefined;
  /** A path or a URL. */
  readonly place: string;
  readonly line: string;
}

/**
 * A frame is `at NAME (PLACE:1:2)` or `at PLACE:1:2`. Both a handler's name and a path may contain parentheses, so the
 * first pattern looks for the start of an absolute path or of a URL.
 */
const FRAME_PATTERNS = [
  /^ +at (?:async )?(?<name>.+?) \((?<place>(?:\w+:)?[/\\].*):(?<line>\d+):\d+\)$/,
  /^ +at (?:async )?(?<name>.+?) \((?<place>.+):(?<line>\d+):\d+\)$/,
  /^ +at (?:async )?(?<place>.+):(?<line>\d+):\d+$/,
];

/** Returns the frames that have a position in some source, the innermost first. */
export function parseStackFrames(stack = ''): StackFrame[] {
  return stack.split('\n').flatMap((text) => {
    const { name, place, line } =
      FRAME_PATTERNS.map((pattern) => pattern.exec(text)?.groups).find(Boolean) ?? {};
    return place && line ? { name, place, line } : [];
  });
}
