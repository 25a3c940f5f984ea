/** What the source viewer shows: the text of a file, an annotated file, or the paths of the files in a folder. */
export type Source = { readonly text: string } | AnnotatedSource | { readonly files: readonly string[] };

export interface AnnotatedSource extends Annotations {
  /** The name of the role or the feature, such as "The acceptor". */
  readonly title: string;
  readonly proof: ProofNote;
  /** The state of the file's role. The list is empty if the file has no role. */
  readonly state: readonly StateField[];
  /** The paths of the imported files that the site has. */
  readonly importedFiles: readonly string[];
  /** The file to read next. */
  readonly next: AnnotatedFile | undefined;
}

export interface ProofNote {
  readonly status: string;
  readonly detailHtml: string;
}

export interface StateField {
  readonly name: string;
  readonly meaningHtml: string;
  readonly isDurable: boolean;
}

export interface AnnotatedFile {
  readonly path: string;
  readonly title: string;
}

export interface Annotations {
  readonly introductionHtml: string;
  readonly imports: string;
  readonly sections: readonly AnnotatedSection[];
}

export interface AnnotatedSection {
  /** The name of the section's first declaration, or `role` for the object that joins the rules. */
  readonly name: string;
  readonly proseHtml: string;
  readonly code: string;
  /** The section's code, in lines that fit on a phone. */
  readonly narrowCode?: string | undefined;
  /** The role counts among the rules, and a schema among the types. */
  readonly group: 'Rules' | 'Definitions' | 'Types';
  /** The mutants that change this code. */
  readonly mistakes: readonly {
    readonly name: string;
    readonly descriptionHtml: string;
    readonly isHarmless: boolean;
  }[];
}

/** Returns the heading of a section, given its name. */
export function headingOf(name: string): string {
  return name === 'role' ? 'The whole role' : name.replace(/^phase(?=\d[ab]$)/, 'Phase ');
}

/** The comment of a rule starts with the name of its phase, which a heading above the comment already gives. */
export function withoutHeading(prose: string, name: string): string {
  const heading = new RegExp(`(?<=^(?:<p>)?)${headingOf(name)}(?<=\\d[ab])[,:]? (?:\\((section .+?)\\))?(.)`);
  return prose.replace(heading, (_match, section = '', next: string) => sentenceCase(`${section}${next}`));
}

const sentenceCase = (text: string): string => `${text.charAt(0).toUpperCase()}${text.slice(1)}`;

/** Returns the index of the line that declares a constant or a function, or -1 if there is none. */
export const findDeclarationLine = (text: string, name: string): number =>
  text.split('\n').findIndex((line) => /^(?:export )?(?:const|function) (\w+)/.exec(line)?.[1] === name);

/** Returns the section of that name, or else the first section that declares the name, perhaps inside a function. */
export const findSection = ({ sections }: Annotations, name: string): AnnotatedSection | undefined =>
  sections.find((section) => section.name === name) ??
  sections.find(({ code }) => findDeclarationLine(code.replace(/^ +/gm, ''), name) !== -1);

/** Returns where on the site the `Source` of a file or a folder is. */
export const sourceDataPath = (path: string): string => `/sources/${path}.json`;
