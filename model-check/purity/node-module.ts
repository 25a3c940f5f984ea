// This function has a file of its own, so that the published declarations need no types of Node.

/** Returns one of Node's modules, or undefined in a browser. */
export const getNodeModule: NodeJS.Process['getBuiltinModule'] = (name: string) =>
  globalThis.process?.getBuiltinModule?.(name);
