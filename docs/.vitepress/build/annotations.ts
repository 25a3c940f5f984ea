/** Splits a file of the specification into sections, in which a doc comment stands as prose next to its code. */
import { execFileSync } from 'node:child_process';
import { createRequire } from 'node:module';
import { posix } from 'node:path';
import ts from 'typescript';
import { declares, parseSource } from '../../../scripts/pages/excerpt.ts';
import type { AnnotatedSection, Annotations } from '../site/source.ts';
import { declaresRule, findRole } from './declarations.ts';
import type { Mistake } from './mistakes.ts';
import { pageOf, root } from './paths.ts';

/**
 * Returns the file's opening comment, its imports, and a section for each documented declaration. A declaration
 * without a comment stays in the preceding section, unless it is a rule or belongs to another group.
 *
 * @throws Error if a mistake belongs to a declaration that the file does not have
 */
export function annotate(
  file: string,
  allMistakes: readonly Mistake[],
  source = parseSource(file),
): Annotations {
  const { text } = source;
  const statements = source.statements
    .filter((statement) => !ts.isImportDeclaration(statement))
    .flatMap((statement) => [statement, ...listNestedRules(statement)]);
  const findComment = (position: number) =>
    ts.getLeadingCommentRanges(text, position)?.find(({ pos }) => text.startsWith('/**', pos));
  const toProse = (comment?: ts.TextRange) =>
    comment ? linkPages(file, renderComment(text.slice(comment.pos, comment.end))) : '';
  const mistakes = allMistakes
    .filter((mistake) => mistake.file === file)
    .map(({ name, mutant }) => {
      const statement = statements.find((each) => declares(each, name) || nameOf(each) === name);
      if (!statement) throw new Error(`${file} declares no ${name}, which the mutant ${mutant.name} changes`);
      return { statement, mutant };
    });
  const starts = statements.filter(
    (statement, index) =>
      index === 0 ||
      findComment(statement.pos) ||
      groupOf(statement) === 'Rules' ||
      groupOf(statement) !== groupOf(statements[index - 1]!) ||
      mistakes.some((mistake) => mistake.statement === statement),
  );
  const sections = starts.map((statement, index): AnnotatedSection => {
    const comment = findComment(statement.pos);
    return {
      proseHtml: toProse(comment),
      code: text
        .slice(comment?.end ?? statement.pos, starts[index + 1]?.pos)
        .replace(/^\s*\n/, '')
        .trimEnd(),
      name: nameOf(statement),
      group: groupOf(statement),
      mistakes: mistakes
        .filter((mistake) => mistake.statement === statement)
        .map(({ mutant }) => ({
          name: mutant.name,
          descriptionHtml: renderInline(mutant.breaks),
          isHarmless: mutant.harmless !== undefined,
        })),
    };
  });
  const opening = findComment(0);
  return {
    introductionHtml: toProse(opening),
    imports: text.slice(opening?.end, starts[0]?.pos).trim(),
    sections,
  };
}

/** If a function declares rules in its body, returns those rules and the statement that returns the role. */
function listNestedRules(statement: ts.Statement): ts.Statement[] {
  const body = ts.isFunctionDeclaration(statement) ? statement.body?.statements : undefined;
  return body?.some(declaresRule) ? body.filter((nested) => declaresRule(nested) || findRole(nested)) : [];
}

function nameOf(statement: ts.Statement): string {
  if (findRole(statement) && listNestedRules(statement).length === 0) return 'role';
  const declaration = ts.isVariableStatement(statement)
    ? statement.declarationList.declarations[0]
    : statement;
  return ts.getNameOfDeclaration(declaration as ts.Declaration)?.getText() ?? 'exports';
}

function groupOf(statement: ts.Statement): AnnotatedSection['group'] {
  if (declaresRule(statement) || findRole(statement)) return 'Rules';
  return declaresType(statement) ? 'Types' : 'Definitions';
}

function declaresType(statement: ts.Statement): boolean {
  if (!ts.isVariableStatement(statement)) return !ts.isFunctionDeclaration(statement);
  return statement.declarationList.declarations.every(({ initializer }) =>
    /^z\s*\./.test(initializer?.getText() ?? ''),
  );
}

/** This many characters of code fit on a screen of 390 pixels. */
const NARROW_LINE_CHARS = 48;

/** Returns the code of each section of a file, as the formatter breaks it into short lines. */
export function formatForPhones(file: string, mistakes: readonly Mistake[]): string[] {
  const biome = createRequire(import.meta.url).resolve('@biomejs/biome/bin/biome');
  const text = execFileSync(
    process.execPath,
    [biome, 'format', `--stdin-file-path=${file}`, `--line-width=${NARROW_LINE_CHARS}`],
    {
      cwd: root,
      input: parseSource(file).text,
      encoding: 'utf8',
    },
  );
  return annotate(file, mistakes, ts.createSourceFile(file, text, ts.ScriptTarget.Latest, true)).sections.map(
    ({ code }) => code,
  );
}

/** Renders a doc comment as HTML. A blank line, an item of a list and a tag each start a paragraph. */
export function renderComment(comment: string): string {
  return comment
    .slice('/**'.length, -'*/'.length)
    .replace(/\n *\* ?/g, '\n')
    .trim()
    .split(/\n\n|\n(?=- |\d\. |@)/)
    .map((paragraph) => `<p>${renderInline(paragraph.replace(/\s+/g, ' '))}</p>`)
    .join('');
}

/** Links each page that a comment of the file names. The source viewer is at the top of the site, under any base. */
function linkPages(file: string, html: string): string {
  return html.replace(/[\w./-]+\.md\b/g, (path) => {
    const page = pageOf(posix.join(file, '..', path));
    return `<a href="${page.replace(/\.md$/, '.html')}">${path}</a>`;
  });
}

/** Marks up code, emphasis and quotations, and escapes all other text. */
function renderInline(text: string): string {
  return text
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replace(/`(.+?)`|\*(\w.*?)\*|"(.+?)"/g, (_, code?: string, emphasis?: string, quotation?: string) => {
      if (code) return `<code>${code}</code>`;
      return emphasis ? `<em>${emphasis}</em>` : `<q>${quotation}</q>`;
    });
}
