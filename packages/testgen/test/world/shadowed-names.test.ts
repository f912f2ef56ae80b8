import { expect, it } from 'vitest';
import { constantsComparedIn } from '../../src/summary/used.ts';

it('a local variable is not mistaken for an outer one of the same name, as in minified code', () => {
  // As text, because a compiler may rename the variables.
  const [outer, parameter, local, both] = new Function(`
    const e = { reads: [] };
    return [(t) => t === e, (t, e) => t === e, (t) => { const { e } = t; return t === e; }, (t) => t.some((e) => e) && t === e];
  `)();
  expect(constantsComparedIn([parameter, local])).toEqual([]);
  for (const fn of [outer, both]) expect(constantsComparedIn([fn])).toContainEqual({ reads: [] });
});
