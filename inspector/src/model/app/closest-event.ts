import type { Chart } from '@synod/protocol';
import { distance } from 'fastest-levenshtein';
import { eventTypesOf } from '../chart/lookup.ts';

/** The chart's event type that is spelled most like `type`, if at least half of it is the same. */
export function closestEventType(chart: Chart, type: string): string | undefined {
  return eventTypesOf(chart)
    .map((name) => ({
      name,
      share: distance(name.toLowerCase(), type.toLowerCase()) / Math.max(name.length, type.length),
    }))
    .filter(({ share }) => share <= 0.5)
    .sort((a, b) => a.share - b.share)[0]?.name;
}
