const IMPORT_OF_SYNOD = /^import\s*\{([\w\s,]*)\}\s*from\s*(['"])synod(\/[a-z-]+)?\2/gm;

/** The ways in which a module can reach state outside itself, or have an effect when it is loaded. */
const OUTSIDE_ACCESSES = [
  /\b(import|require)\b|\bfrom\s*['"]/,
  /\b(global|globalThis|eval|Function|Reflect|constructor|prototype|__proto__)\b/,
  /\b(console|setInterval|setTimeout|fetch|process(?!\.env\.\w))\b/,
  // An assignment to a field of a built-in object, as in `Math.cache ??= new Map()`.
  /\b([A-Z]\w*|env)(\.\w+|\[[^\]]*\])\s*[?|&+]*=[^=>]/,
];

/**
 * Returns whether the text of a module shows that it keeps all its state in its own variables, and prints nothing. A
 * word in a comment is enough for the answer false, which only costs time.
 */
export function isSelfContained(source: string): boolean {
  const imports = [...source.matchAll(IMPORT_OF_SYNOD)];
  // Without an import, the module may be CommonJS, which Node would not load a second time.
  if (imports.length === 0) return false;
  const importedNames = imports.flatMap(([, list = '']) => list.match(/\w+/g) ?? []);
  const fieldOfImport = new RegExp(`\\b(${importedNames.join('|')})(\\.\\w|\\[)`);
  const rest = source.replaceAll(IMPORT_OF_SYNOD, '');
  return ![...OUTSIDE_ACCESSES, fieldOfImport].some((access) => access.test(rest));
}
