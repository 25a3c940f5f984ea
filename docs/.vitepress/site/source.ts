/** What the source viewer shows: the text of a file, an annotated file, or the paths of the files in a folder. */
export type Source = { readonly text: string } | AnnotatedSource | { readonly files: readonly string[] };

export interface AnnotatedSource extends Annotations {
  /** The paths of the imported files that the site has. */
  readonly importedFiles: readonly string[];
  /** The path of the file to read next. */
  readonly next: string | undefined;
}

export interface Annotations {
  readonly introductionHtml: string;
  readonly imports: string;
  readonly sections: readonly AnnotatedSection[];
}

export interface AnnotatedSection {
  readonly proseHtml: string;
  readonly code: string;
  /** The mutants that change this code. */
  readonly mistakes: readonly {
    readonly name: string;
    readonly descriptionHtml: string;
    readonly isHarmless: boolean;
  }[];
}

/** Returns where on the site the `Source` of a file or a folder is. */
export const sourceDataPath = (path: string): string => `/sources/${path}.json`;
