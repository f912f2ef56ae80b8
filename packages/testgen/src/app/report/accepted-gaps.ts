// Turns the gaps that `assume` of the cases names into assumptions.
import { stringLiteral } from '@synod/protocol/internal/values';
import type { App } from '../model/app.ts';
import type { AssumedPlace } from '../model/assumptions.ts';
import type { AppResult } from '../model/result.ts';

/** A part that a search has left out. Without a name, it cannot be accepted. */
export interface Gap {
  readonly name?: string | undefined;
  readonly text: string;
  readonly place?: AssumedPlace | undefined;
}

/** Records the accepted gaps as assumptions, and returns the others. A search that saw nothing accepts none. */
export function acceptGaps(app: App, all: readonly Gap[]): Pick<AppResult, 'gaps' | 'namedGaps' | 'accepted'> {
  for (const { name, place } of all) if (name && place) app.findingPlaces.set(name, place);
  const named = whyNoGapIsAccepted(app) ? [] : all.flatMap(({ name, text }) => (name ? { name, text } : []));
  const accepted = named.filter(({ name }) => app.assumes(name));
  for (const { name } of accepted) app.assumptions.add('code', 'Gaps that the cases accept', name);
  const namedGaps = named.filter((each) => !accepted.includes(each));
  return {
    gaps: all.map(({ text }) => text).filter((text) => !accepted.some((each) => each.text === text)),
    ...(namedGaps.length > 0 && { namedGaps }),
    accepted: [...new Set(accepted.map(({ name }) => name))],
  };
}

export const whyNoGapIsAccepted = (app: App): string | false =>
  app.options.signal?.aborted ? 'the search was interrupted' : !hasMoved(app) && 'no run took a transition';

function hasMoved({ coverage, machines }: App): boolean {
  const { reached, total } = coverage.chart.summary(machines).reached.transitions;
  return reached > 0 || total === 0;
}

/** Says what to add to the cases to accept the open gaps that have names. */
export function adviceOnGaps({ verdict, namedGaps = [] }: AppResult): readonly string[] {
  const names = [...new Set(namedGaps.map(({ name }) => stringLiteral(name)))];
  if (verdict !== 'unknown' || names.length === 0) return [];
  return [`To accept a gap as an assumption, add its name to the cases: assume: [${names.join(', ')}]`];
}
