/**
 * Parses counts, durations and sizes on the command line. `parseCountText`, `parseCountList` and
 * `parseDurationSeconds` return invalid text unchanged, so that the option's schema can reject the text with
 * a specific message.
 */
import { InputError, previewValue } from '../support/input-error.ts';

const MULTIPLIER_BY_SUFFIX: Readonly<Record<string, number>> = { k: 1e3, m: 1e6, g: 1e9 };
const SECONDS_BY_UNIT: Readonly<Record<string, number>> = {
  ms: 1e-3,
  s: 1,
  m: 60,
  min: 60,
  h: 3600,
  d: 86_400,
};

/** Parses a count such as `1000`, `1,000`, `1_000`, `10k`, `2.5M`. */
export function parseCountText(text: string): number | string {
  // The text is either an integer with optional thousands separators, or a decimal number with a suffix.
  const [, integerText, decimalText, unit = ''] =
    /^(?:(-?\d+|\d{1,3}(?:[,_ ]\d{3})+)|(\d+(?:\.\d+)?)([kmg]))$/i.exec(text.trim()) ?? [];
  if (integerText !== undefined) return Number(integerText.replace(/[,_ ]/g, ''));
  const value = Number(decimalText) * (MULTIPLIER_BY_SUFFIX[unit.toLowerCase()] ?? Number.NaN);
  // Rounding to three decimals removes floating-point error, but leaves a real fraction for the schema to
  // reject.
  return Number.isNaN(value) ? text : Math.round(value * 1000) / 1000;
}

/** Parses one integer or a comma-separated list of integers: `2`, `2,1`, `2, 1`. */
export function parseCountList(text: string): number | string | number[] {
  const parts = text.split(',').map((part) => part.trim());
  if (!parts.every((part) => /^-?\d+$/.test(part))) return text;
  return parts.length === 1 ? Number(parts[0]) : parts.map(Number);
}

/** Parses a duration into seconds: `90`, `90s`, `1.5h`, `1h30m`. */
export function parseDurationSeconds(text: string): number | string {
  const normalized = text.trim().toLowerCase();
  if (/^-?\d+(\.\d+)?$/.test(normalized)) return Number(normalized);
  const amountWithUnit = /(\d+(?:\.\d+)?)\s*(ms|min|[smhd])\s*/g;
  if (normalized === '' || normalized.replace(amountWithUnit, '') !== '') return text;
  return [...normalized.matchAll(amountWithUnit)].reduce(
    (sum, [, amount, unit = '']) => sum + Number(amount) * (SECONDS_BY_UNIT[unit] ?? Number.NaN),
    0,
  );
}

/**
 * Parses a size into bytes. `500MB` uses powers of 1000, while `4 GiB`, `4Gi` and `4G` use powers of 1024, as
 * system tools do. Returns undefined if the text is not a number with such a unit.
 */
export function parseByteSize(text: string): number | undefined {
  const [, amount, scale = '', unit] = /^(\d+(?:\.\d+)?)\s*([kmgt])(i?b?)$/i.exec(text.trim()) ?? [];
  if (amount === undefined) return undefined;
  const base = unit?.toLowerCase() === 'b' ? 1000 : 1024;
  return Math.round(Number(amount) * base ** ('kmgt'.indexOf(scale.toLowerCase()) + 1));
}

/**
 * Parses the value of the flag `option` as an integer.
 *
 * @throws InputError unless the value is an integer from `min` to `max`, inclusive
 */
export function parseInteger(option: string, text: string, min: number, max: number): number {
  const value = parseCountText(text);
  if (Number.isSafeInteger(value) && Number(value) >= min && Number(value) <= max) return Number(value);
  throw new InputError(`${option}: ${previewValue(text)}: expected a whole number from ${min} to ${max}`);
}
