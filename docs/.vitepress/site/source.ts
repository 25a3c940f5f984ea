/** What the source viewer shows: the text of a file, an annotated file, or the paths of the files in a folder. */
export type Source = { readonly text: string } | AnnotatedSource | { readonly files: readonly string[] };

export interface AnnotatedSource extends Annotations {
  /** The name of the role or the feature, such as "The acceptor". */
  readonly title: string;
  /** The paths of the imported files that the site has. */
  readonly importedFiles: readonly string[];
  /** The file to read next. */
  readonly next: AnnotatedFile | undefined;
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
  readonly proseHtml: string;
  readonly code: string;
  /** The section's code, in lines that fit on a phone. */
  readonly narrowCode?: string | undefined;
  /** Whether the section declares a schema or a type, and no function. */
  readonly isType: boolean;
  /** The mutants that change this code. */
  readonly mistakes: readonly {
    readonly name: string;
    readonly descriptionHtml: string;
    readonly isHarmless: boolean;
  }[];
}

/** Returns where on the site the `Source` of a file or a folder is. */
export const sourceDataPath = (path: string): string => `/sources/${path}.json`;
