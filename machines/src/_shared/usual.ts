/** Marks a transition of a protocol's main path, as its paper shows it. A chart's outline names and stresses these. */
export const usual = { meta: { usual: true } } as const;
