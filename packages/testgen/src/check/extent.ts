import { asWritten } from '@synod/files/internal/modules';
import { truncateText } from '@synod/protocol/internal/trace';
import type { App } from '../app/model/app.ts';
import type { AssumedPlace } from '../app/model/assumptions.ts';
import { counted } from '../app/search/describe.ts';
import type { Quantity } from './quantities.ts';
import type { StagedOutcome } from './stages.ts';

function describeBound({ name, unit, sign }: Quantity, size: number): string {
  if (unit) return `${name} has at most ${counted(size, unit)}`;
  return `${name} is at ${sign > 0 ? 'most' : 'least'} ${sign * size}`;
}

/** Records how far the stages of a search have come, as assumptions. */
export function noteExtent({ assumptions, coverage }: App, extent: NonNullable<StagedOutcome['extent']>): void {
  const { quantities, sizes, isComplete } = extent;
  if (!isComplete) assumptions.add('bounds', 'Only some runs were taken, chosen to cover the chart.');
  else for (const [quantity, size] of sizes) assumptions.add('bounds', 'Small model', describeBound(quantity, size));
  const addMissed = (text: string, place: AssumedPlace) =>
    assumptions.add('bounds', 'Comparisons beyond the bounds', `"${truncateText(asWritten(text), 60)}"`, place);
  for (const [quantity, size] of sizes)
    for (const { text, fn } of [...quantities.missedAt(quantity, size), ...quantities.patternsOn(quantity)])
      addMissed(text, fn);
  // A guard may test a size in a way that cannot be read, as with a regular expression.
  const bounded = [...sizes.keys()].flatMap(({ name }) => /context\.([^.[]+)/.exec(name)?.[1] ?? []);
  for (const [decision, record] of coverage.decisions)
    for (const { condition, outcomes, fields } of record.outcomes.size < 2 ? record.conditions.values() : [])
      if (outcomes.size < 2 && !condition.isSimple && bounded.some((field) => fields.has(field)))
        addMissed(condition.text, decision);
}
