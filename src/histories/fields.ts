/**
 * Refuses the unknown fields of a history. Ignoring a condition such as `"nx": true`, or a timeout that is logged next
 * to a reply, would give a verdict on a different history, and only the user knows what a field means.
 */
import { InputError, previewValue } from '../support/input-error.ts';
import { shellQuote } from '../support/shell-quote.ts';

/** These fields only label a line, in any format. */
const LABELS = ['id', 'node'];
/** The option in the message must fit on a line, even if a history has its data in the names of its fields. */
const MAX_LISTED_FIELDS = 100;

export class UnknownFields {
  private readonly ignored: readonly string[];
  private readonly found = new Set<string>();
  private firstPlace: string | undefined;

  /** @param ignored the fields that the user has declared harmless */
  constructor(ignored: readonly string[]) {
    this.ignored = ignored;
  }

  /** Notes the fields of an object that are neither known nor harmless. */
  note(object: object, isKnown: (name: string) => boolean, place: string): void {
    for (const name of Object.keys(object)) {
      if (isKnown(name) || LABELS.includes(name) || this.ignored.includes(name)) continue;
      this.firstPlace ??= place;
      if (this.found.size < MAX_LISTED_FIELDS) this.found.add(name);
    }
  }

  /** @throws InputError that names all unknown fields, so that one further run is enough */
  end(): void {
    const [first] = this.found;
    if (first === undefined) return;
    const names = shellQuote([...this.ignored, ...this.found].join(','));
    throw new InputError(
      `${this.firstPlace}: the field ${previewValue(first)} is unknown here, and might change the verdict. Record a request that has failed or timed out with its own type. If none of these fields matters, add --ignore-fields ${names}`,
    );
  }
}
