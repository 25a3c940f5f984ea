/**
 * A generated part of a page stands between `<!-- KIND ARGUMENT -->` and `<!-- end -->`. The kinds are:
 *
 *     still <TryIt name="halves" />     what plain Markdown shows in place of a component of the site
 *     picture latecomer-revealed        a picture that the site shows too
 *     source spec/acceptor.ts phase1b   declarations of a source file
 *     rule FILE NAME MUTANT...          a declaration with its comment as prose, and the mistakes that it prevents
 *     steps first-come open             the length of the run in which an experiment violates a property
 *     list commands                     the reference of the commands; also `list mutants` and `list pages`
 */
export interface Part {
  readonly kind: 'still' | 'picture' | 'source' | 'rule' | 'steps' | 'list';
  readonly argument: string;
  readonly content: string;
}

const PART = /<!-- (still|picture|source|rule|steps|list) (.+?) -->([\s\S]*?)(<!--.*?-->|$)/g;
const END = '<!-- end -->';

/** Replaces each part, including its markers. */
export function replaceParts(page: string, replace: (part: Part) => string): string {
  return page.replace(PART, (_match, kind, argument, content, nextComment) => {
    // Without this check, regenerating the part would delete the prose that follows it.
    if (nextComment !== END)
      throw new Error(`<!-- ${kind} ${argument} -->: expected ${END} as the next comment`);
    return replace({ kind, argument, content: content.trim() });
  });
}

export function listParts(page: string): Part[] {
  const parts: Part[] = [];
  replaceParts(page, (part) => {
    parts.push(part);
    return '';
  });
  return parts;
}

export function formatPart({ kind, argument, content }: Part): string {
  return [`<!-- ${kind} ${argument} -->`, content, END].join(kind === 'steps' ? '' : '\n\n');
}
