/** The current problems of an embedded node. Each problem is reported when it begins. */
export class Warnings {
  private readonly texts = new Map<string, string>();
  private readonly report: (text: string) => void;

  constructor(report: (text: string) => void = () => {}) {
    this.report = report;
  }

  /** Keeps the first text about a subject, which is closest to the cause. */
  add(subject: string, text: string): void {
    if (this.texts.has(subject)) return;
    this.texts.set(subject, text);
    // The user's listener must not run inside a step of the replica.
    queueMicrotask(() => this.report(text));
  }

  has(subject: string): boolean {
    return this.texts.has(subject);
  }

  delete(subject: string): void {
    this.texts.delete(subject);
  }

  list(): string[] {
    return [...this.texts.values()];
  }
}
