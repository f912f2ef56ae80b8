import { check } from '@synod/checker';
import { ASSERTIONS } from '@synod/checker/internal';
import { type Specification, withMutant } from '@synod/protocol';
import type { Mutant } from '@synod/protocol/internal';
import { simulate } from '@synod/simulator';
import { few } from '@synod/test-support/few';
import { specifications } from '@synod/test-support/specifications';
import { describe, expect, it } from 'vitest';

/** Protocols for which the checker needs many seconds per mutant. */
const LARGE = ['paxos', 'raft'];

/**
 * One test row for each mutant that `tool` should detect. The quick suite takes two per protocol, and skips the
 * checker for those in `LARGE`.
 */
const table = (tool: 'check' | 'simulate') =>
  specifications.flatMap((specification) =>
    few(
      specification.mutants.filter((mutant) => mutant[tool]),
      tool === 'check' && LARGE.includes(specification.name) ? 0 : 2,
    ).map((mutant): [string, Specification, Mutant] => [`${specification.name} ${mutant.name}`, specification, mutant]),
  );

describe('the checker finds each mutant that a bounded model can expose', () => {
  it.each(table('check'))('%s', (_, specification, mutant) => {
    const model = specification.models.find(({ name }) => name === mutant.check?.model);
    const configuration = model?.configure(mutant.check?.nodes ?? model.nodes.default);
    const { roles } = withMutant(specification, mutant);
    // No reduction: a mutant may react to a message that the correct machine ignores as stale.
    const { properties } = check(configuration as never, roles, { stopAtFirst: true, reduction: false });
    // A property that the correct protocol violates too does not count as a detection.
    const refuted = model?.expected.flatMap(({ violates = [] }) => violates) ?? [];
    const violated = properties.filter(({ verdict, name }) => verdict === 'violated' && !refuted.includes(name));
    expect(violated.length).toBeGreaterThan(0);
    for (const { name } of violated) expect([...mutant.violates, ASSERTIONS]).toContain(name);
  });
});

const searches = (_: string, specification: Specification, { name, violates, simulate: how }: Mutant) => {
  for (let seed = 1; seed <= (how?.seeds ?? 0); seed++) {
    const [violation] = simulate(specification, { ...how, seed, mutant: name, coverage: false }).violations;
    if (!violation) continue;
    // An endless loop is a mistake in the mutant, and hides the one that it is meant to show.
    expect(violation.message).not.toMatch(/microstep|infinite loop/i);
    if (violation.kind !== 'assertion') expect(violates).toContain(violation.property);
    return;
  }
  expect.unreachable(`${how?.seeds} seeds, and nothing broken`);
};

describe('the simulator finds mutants', () => {
  const mutants = table('simulate');
  it.each(mutants.filter(([, , { check: small }]) => !small))('%s', searches);

  describe('the simulator also finds the mutants that the checker finds', { tags: 'exhaustive' }, () => {
    it.each(mutants.filter(([, , { check: small }]) => small))('%s', searches);
  });
});
