import { check } from '@synod/checker';
import { few, isExhaustive } from '@synod/test-support/few';
import { specifications } from '@synod/test-support/specifications';
import { describe, expect, it } from 'vitest';

/** The limit on states in `npm test`. `npm run test:all` checks all listed sizes. */
const SMALL = 50_000;
const table = specifications.flatMap(({ name, roles, models }) =>
  few(models, 2).flatMap((model) => {
    const small = model.expected.filter(({ distinct }) => distinct <= SMALL);
    return (isExhaustive ? model.expected : few(small)).map((expected) => ({ name, roles, model, expected }));
  }),
);

describe('every model has its expected number of states and its expected violations', () => {
  it.each(table.map((row) => [`${row.name} ${row.model.name}, ${row.expected.nodes} nodes`, row] as const))(
    '%s',
    (_, { roles, model, expected }) => {
      const { distinct, depth, complete, properties } = check(model.configure(expected.nodes), roles);
      const violated = properties.filter(({ verdict }) => verdict === 'violated').map(({ name }) => name);
      expect({ distinct, depth, complete, violated }).toEqual({
        distinct: expected.distinct,
        depth: expected.depth,
        complete: true,
        violated: expected.violates ?? [],
      });
    },
  );

  it('covers at least one model', () => {
    expect.hasAssertions();
    for (const { name, models } of specifications) expect(models.length, name).toBeGreaterThan(0);
  });
});
