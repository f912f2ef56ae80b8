import type { Specification } from '@synod/protocol';
import { specificationNames } from '../../workbench/src/load/specifications.ts';

/** The specifications of all protocols. */
export const specifications: readonly Specification[] = await Promise.all(
  specificationNames().map(async (name) => {
    const module: { readonly specification: Specification } = await import(`../../../machines/src/${name}/index.ts`);
    return module.specification;
  }),
);
