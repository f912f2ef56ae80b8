import { expect, it } from 'vitest';
import { Allowance } from '../../src/interpreter/allowance.ts';
import { Cell, either, FORMS, untilStable, valueOfForm } from '../../src/interpreter/value.ts';

it('ends an analysis that never becomes stable, and does not affect later ones', () => {
  const cell = new Cell();
  expect(new Allowance(10_000).covers(() => untilStable(() => cell.add(valueOfForm({ kind: 'data' }))))).toBe(false);
  expect(either(FORMS.string, FORMS.number).forms.size).toBe(2);
  expect(new Allowance(10_000).covers(() => either(FORMS.string, FORMS.number))).toBe(true);
});
