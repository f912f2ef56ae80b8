import { truncateName } from '../chart/text.ts';
import { shortEventName } from '../store/record-text.ts';
import { byName } from '../system/by-name.ts';
import { messageHue } from './hues.ts';
import type { SpaceTime } from './spacetime.ts';

/** Maximum number of message types in the legend. */
const MAX_TYPES = 12;
/** Maximum length of a name in the legend. */
const LONGEST = 40;

/** A legend entry. The entry without a colour counts the omitted types. */
export interface LegendEntry {
  readonly hue?: ReturnType<typeof messageHue>;
  readonly words: string;
}

/** The legend: the most frequent visible message types, sorted by name. */
export function messageLegendOf({ trace, marks: { types }, settings: { hidden } }: SpaceTime): readonly LegendEntry[] {
  const shown = [...types].filter(([type]) => !hidden.has(type));
  const sorted = shown.sort(([a, many], [b, more]) => more - many || byName(a, b));
  const kept = sorted.slice(0, MAX_TYPES).map(([type]) => type);
  const named = kept
    .sort(byName)
    .map((type) => ({ hue: messageHue(trace, type), words: truncateName(shortEventName(type), LONGEST) }));
  const rest = shown.length - named.length;
  return rest > 0 ? [...named, { words: `${rest} more ${rest === 1 ? 'type' : 'types'}` }] : named;
}
