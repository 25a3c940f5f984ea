export const HARMLESS_VARIANTS: Readonly<Record<string, string>> = {};
