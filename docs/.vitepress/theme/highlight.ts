/** Highlights code in the browser. Only the source viewer loads this file. */
import { createHighlighterCore } from 'shiki/core';
import { createJavaScriptRegexEngine } from 'shiki/engine/javascript';

const highlighter = createHighlighterCore({
  engine: createJavaScriptRegexEngine(),
  langs: [import('shiki/langs/typescript.mjs'), import('shiki/langs/python.mjs')],
  themes: [
    import('shiki/themes/github-light-high-contrast.mjs'),
    import('shiki/themes/github-dark-default.mjs'),
  ],
});

/** Returns the code as HTML, in which all of its text is escaped. */
export async function highlight(code: string, language: string): Promise<string> {
  return (await highlighter).codeToHtml(code, {
    lang: language,
    themes: { light: 'github-light-high-contrast', dark: 'github-dark-default' },
    defaultColor: false,
    // On a busy machine, the default limit ends a line early, and the later lines get wrong colours.
    tokenizeTimeLimit: 0,
  });
}
