/** The sizes of tests. The long suite (`npm run test:nightly`) tries more than CI does, with the same expectations. */

const isLongSuite = process.env['SYNOD_NIGHTLY'] === '1';

/** How much one test tries, such as a number of runs or a list of sizes: one value for CI, one for the long suite. */
export function budget<T>({ ci, night }: { readonly ci: T; readonly night: T }): T {
  return isLongSuite ? night : ci;
}

/** Every nth item in CI, and all items in the long suite. */
export function everyNth<T>(items: readonly T[], nth: number): T[] {
  return items.filter((_, index) => isLongSuite || index % nth === 0);
}

/** The items that are not slow in CI, and all items in the long suite. */
export function withoutSlow<T>(items: readonly T[], isSlow: (item: T) => boolean): T[] {
  return items.filter((item) => isLongSuite || !isSlow(item));
}
