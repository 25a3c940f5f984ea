import { readFileSync } from 'node:fs';
import ts from 'typescript';
import { root } from '../../docs/.vitepress/build/paths.ts';

/**
 * The text of some of the top-level declarations of a TypeScript file, each with its comment, as they stand there.
 *
 * @throws Error if the file has no declaration of such a name: what a page shows cannot go stale unnoticed
 */
export function excerpt(file: string, names: readonly string[]): string {
  const source = parseSource(file);
  const { text } = source;
  return names
    .map((name) => {
      const found = source.statements.find((statement) => declares(statement, name));
      if (!found) throw new Error(`${file} declares no ${name}`);
      const comment = ts.getLeadingCommentRanges(text, found.getFullStart())?.at(-1);
      return text.slice(comment?.pos ?? found.getStart(), found.getEnd());
    })
    .join('\n\n');
}

export function parseSource(file: string): ts.SourceFile {
  return ts.createSourceFile(file, readFileSync(`${root}${file}`, 'utf8'), ts.ScriptTarget.Latest, true);
}

export function declares(statement: ts.Statement, name: string): boolean {
  if (ts.isVariableStatement(statement))
    return statement.declarationList.declarations.some((each) => each.name.getText() === name);
  const named = statement as ts.Statement & { readonly name?: ts.Node };
  return named.name?.getText() === name;
}
