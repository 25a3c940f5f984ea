/** Turns a module's page from TypeDoc into a list of folded exports, with the examples of "API by task". */
import { readFileSync } from 'node:fs';
import { escapeXml } from '../../../src/support/escape.ts';
import { slug } from './markdown.ts';
import { root } from './paths.ts';

const HINT = 'Open an export to see its types. [API by task](/api.md) has a complete example for each task.';

/** Matches the section of an export that is documented in another module, and captures the link to that module. */
const RE_EXPORT = /^Re-exports (\[.*\))$/m;

interface Example {
  readonly task: string;
  readonly code: string;
  readonly imports: readonly string[];
}

/** Returns the code blocks of a section of docs/api.md, or else the example files that the section links to. */
function listCode(section: string): string[] {
  const blocks = [...section.matchAll(/^```ts\n(.*?)^```/gms)].map(([, code = '']) => code);
  if (blocks.length > 0) return blocks;
  const links = [...section.matchAll(/\]\((examples\/api\/.+?)\)/g)];
  return links.map(([, path]) => readFileSync(`${root}docs/${path}`, 'utf8'));
}

/** Reads the examples of docs/api.md, which the tests run. */
function readExamples(): Example[] {
  const sections = readFileSync(`${root}docs/api.md`, 'utf8').split(/^#{2,3} /m);
  return sections.flatMap((section) =>
    listCode(section).map((code) => ({
      task: section.slice(0, section.indexOf('\n')),
      code,
      imports: [...code.matchAll(/import \{([^}]*)\} from 'synod/g)].flatMap(
        ([, names = '']) => names.match(/\w+/g) ?? [],
      ),
    })),
  );
}

/** Returns the first sentence of an export's description, without its markup. */
function findSummary(body: string): string {
  const paragraphs = body.split(/^#{4,} /m)[0]?.split('\n\n') ?? [];
  const description =
    paragraphs.find((paragraph) => /^[\w`[]/.test(paragraph) && !paragraph.startsWith('```')) ?? '';
  const text = description
    .replace(/\[([^\]]*)\]\([^)]*\)/g, '$1')
    .replace(/[`\\]/g, '')
    .replace(/\s+/g, ' ');
  return /^.*?\.(?= [A-Z]|$)/.exec(text)?.[0] ?? text;
}

/**
 * Reads the advice for each deprecated export, by the export's name. TypeDoc ignores these comments, because they
 * stand on re-exports.
 */
function readDeprecations(): Map<string, string> {
  const source = readFileSync(`${root}model-check/deprecated.ts`, 'utf8');
  const matches = source.matchAll(/@deprecated (.*?)\s*\*\/[^,]*?(\w+),/gs);
  return new Map([...matches].map(([, advice = '', name = '']) => [name, advice]));
}

const nameOf = (section: string): string =>
  /^### \W*([\w\\]+)/.exec(section)?.[1]?.replaceAll('\\', '') ?? '';

function foldExport(section: string, examples: readonly Example[], advice?: string): string {
  const [heading = '', ...lines] = section.split('\n');
  const name = heading.replace(/^### |[~\\]/g, '');
  const body = lines
    .join('\n')
    .replace(/^\*\*\*$/gm, '')
    .trim();
  const example = examples.find(({ imports }) => imports.includes(nameOf(section)));
  const summary = findSummary(advice ?? body);
  return [
    `<details class="fold export"><summary v-pre><code>${escapeXml(name)}</code> <small>${escapeXml(summary)}</small></summary>`,
    heading,
    ...(advice ? [`**Deprecated.** ${advice}`] : []),
    body,
    ...(example
      ? [
          `**Example**, from [${example.task}](/api.md#${slug(example.task)}):`,
          `\`\`\`ts\n${example.code}\`\`\``,
        ]
      : []),
    '</details>\n\n',
  ].join('\n\n');
}

export function foldExports(page: string): string {
  const examples = readExamples();
  const [head = '', ...sections] = page.split(/^(?=#{2,3} )/m);
  const deprecations = readDeprecations();
  const isDeprecated = (section: string) => deprecations.has(nameOf(section)) || section.startsWith('### ~~');
  const fold = (section: string) =>
    section.startsWith('### ') ? foldExport(section, examples, deprecations.get(nameOf(section))) : section;
  const current = sections.filter(
    (section) => !isDeprecated(section) && !section.startsWith('## References'),
  );
  const deprecated = sections.filter((section) => isDeprecated(section) && !RE_EXPORT.test(section));
  const reExports = current.flatMap((section) => RE_EXPORT.exec(section)?.[1] ?? []);
  return [
    `${head.trimEnd()}\n\n${HINT}\n\n`,
    ...current.filter((section) => !RE_EXPORT.test(section)).map(fold),
    ...(reExports.length > 0 ? [`\n## Exports of the other modules\n\n${reExports.join(', ')}\n\n`] : []),
    ...(deprecated.length > 0 ? ['\n## Deprecated\n\n', ...deprecated.map(fold)] : []),
  ].join('');
}
