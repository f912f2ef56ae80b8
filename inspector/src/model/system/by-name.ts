const { compare } = new Intl.Collator('en', { numeric: true });

/** Compares names in natural order: `n2` before `n10`. */
export const byName = (a: string, b: string): number => compare(a, b);
