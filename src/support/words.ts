/** Formats an integer with thousands separators: `1,200`. */
export const formatInteger = (count: number): string => String(count).replace(/\B(?=(\d{3})+$)/g, ',');

/** Joins phrases as a sentence would: `a, b and c`. */
export const formatList = (items: readonly string[], conjunction = 'and'): string =>
  [items.slice(0, -1).join(', '), items.at(-1)].filter(Boolean).join(` ${conjunction} `);

/** Formats a count with its noun in the singular or plural: `1 step`, `1,200 steps`. */
export const formatCount = (count: number, singular: string, plural = `${singular}s`): string =>
  `${formatInteger(count)} ${count === 1 ? singular : plural}`;
