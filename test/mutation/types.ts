/** What TypeScript refuses: an edit that does not compile is no mistake that anybody could make unnoticed. */
import { readFileSync } from 'node:fs';
import ts from 'typescript';
import { type Edit, edited, nameOfEdit } from './edits.ts';
import { compilerOptions } from './program.ts';

/** Who edits a rule and leaves a name unused, or code unreached, deletes that, too. */
const TIDY = { noUnusedLocals: false, noUnusedParameters: false, allowUnreachableCode: true };

/** Those of some edits that compile. Each edited file stands as one more file next to the original, so that all are checked at once. */
export function compiling(edits: readonly Edit[]): Edit[] {
  const copies = new Map(edits.map((edit, at) => [edit.file.replace(/\.ts$/, `.edit-${at}.ts`), edit]));
  const options = { ...compilerOptions(), ...TIDY };
  const host = ts.createCompilerHost(options);
  const { getSourceFile, fileExists } = host;
  host.fileExists = (file) => copies.has(file) || fileExists(file);
  host.getSourceFile = (file, ...rest) => {
    const edit = copies.get(file);
    return edit
      ? ts.createSourceFile(file, edited(readFileSync(edit.file, 'utf8'), edit), ts.ScriptTarget.ES2023)
      : getSourceFile(file, ...rest);
  };
  const program = ts.createProgram([...copies.keys()], options, host);
  return [...copies].flatMap(([file, edit]) => {
    const source = program.getSourceFile(file);
    // Such an edit would fail to load, and count as caught although no check has seen the edit.
    if (program.getSyntacticDiagnostics(source).length > 0)
      throw new Error(`${nameOfEdit(edit)}: the edit is a syntax error`);
    return program.getSemanticDiagnostics(source).length > 0 ? [] : [edit];
  });
}
