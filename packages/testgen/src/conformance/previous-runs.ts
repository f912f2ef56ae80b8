import { headingOf, type PreviousTest } from '../previous/file.ts';
import type { CoverageTarget } from '../targets/target.ts';
import { keyOfPath, type ModelGraph, type ModelPath } from './graph.ts';

/** Returns the run of a previous test of `target`, if it equals the run `found` or `isAsGood`. */
export function previousRunOf(
  found: ModelPath,
  target: CoverageTarget,
  { graph, allowed }: { readonly graph: ModelGraph; readonly allowed: readonly PreviousTest[] },
  isAsGood: (path: ModelPath) => boolean,
): ModelPath | undefined {
  const heading = headingOf(target);
  const paths = allowed.flatMap((old) => {
    const path = old.heading === heading ? graph.run(old.input, old.stimuli) : undefined;
    return path?.edges.length === old.stimuli.length ? [path] : [];
  });
  // An equal run may have its fields in another order.
  const equal = paths.find((path) => keyOfPath(path) === keyOfPath(found));
  if (equal) return isAsGood(equal) ? equal : found;
  return paths.find(isAsGood);
}
