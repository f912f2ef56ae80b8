import type { Verdicts } from '../system/verdicts.ts';
import type { NarratedLine } from './lines.ts';
import type { Narrator } from './narrator.ts';

/** Describes a mutant's steps by what they did, because the story's templates describe the original. */
export function linesWithMutations(
  { lines, wording, trace }: Narrator,
  verdicts: Verdicts | undefined,
): readonly NarratedLine[] {
  const mutated = new Map(verdicts?.diagnosis?.mutatedSteps.map((step) => [step.record, step]));
  if (mutated.size === 0) return lines;
  return lines.map((line) => {
    const step = line.tone !== 'routine' && line.index >= trace.first && mutated.get(line.index);
    if (!step || trace.kind(line.index) !== 'transition') return line;
    return { ...line, detail: undefined, others: [], ...wording.stepAt(line.index, step) };
  });
}
