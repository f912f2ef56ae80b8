import { distance } from 'fastest-levenshtein';

/** Says that a name is not among the known ones, and suggests the closest. */
export function describeUnknown(what: string, unknown: string, known: readonly string[]): string {
  const distanceTo = (name: string) => (name.endsWith(`.${unknown}`) ? 0 : distance(name, unknown));
  const [closest] = known.toSorted((a, b) => distanceTo(a) - distanceTo(b));
  return `there is no ${what} "${unknown}"${closest ? `; did you mean "${closest}"?` : '.'}`;
}
