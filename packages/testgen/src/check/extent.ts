import { truncateText } from '@synod/protocol/internal/trace';
import type { App } from '../app/app.ts';
import { counted } from '../app/describe.ts';
import type { Quantity } from './quantities.ts';
import type { StagedOutcome } from './stages.ts';

function describeBound({ name, unit, sign }: Quantity, size: number): string {
  if (unit) return `${name} has at most ${counted(size, unit)}`;
  return `${name} is at ${sign > 0 ? 'most' : 'least'} ${sign * size}`;
}

/** Records how far the stages of a search have come, as assumptions. */
export function noteExtent({ assumptions }: App, extent: NonNullable<StagedOutcome['extent']>): void {
  const { quantities, sizes, isComplete } = extent;
  if (!isComplete) assumptions.add('bounds', 'Only some runs were taken, chosen to cover the chart.');
  else for (const [quantity, size] of sizes) assumptions.add('bounds', 'Small model', describeBound(quantity, size));
  for (const [quantity, size] of sizes)
    for (const { text, fn } of quantities.missedAt(quantity, size))
      assumptions.add('bounds', 'Comparisons beyond the bounds', `"${truncateText(text, 60)}"`, fn);
}
