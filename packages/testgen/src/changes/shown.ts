import { redactWithCopies } from '@synod/protocol/internal/secrets';
import { truncateText } from '@synod/protocol/internal/trace';
import { pathTitle } from '@synod/statechart/internal';
import { describeWithTitles } from '../play/play.ts';
import { secretsOfRun, shownRun } from '../steps/shown-run.ts';
import { stimulusOfStep } from '../steps/step.ts';
import type { TestCase } from '../steps/test-case.ts';
import { asRecord } from '../values/as-record.ts';
import { displayValueOnOneLine } from '../values/literal.ts';
import type { ShowValue } from './effects.ts';

const MAX_LENGTH = 120;

/** Formats a test without its secrets. `contexts` are those of the same run in the current machine. */
export function shownTest({ input, start = {}, steps }: TestCase, contexts: readonly unknown[] = []) {
  const copies = secretsOfRun({ input, steps: [start, ...steps] }, contexts);
  const show: ShowValue = (value, path) => {
    const part = path.reduce((outer, key) => asRecord(outer)[key], redactWithCopies(value, copies));
    return truncateText(displayValueOnOneLine(part), MAX_LENGTH);
  };
  const lines = shownRun({ steps: steps.map(stimulusOfStep) }, copies).steps.map((stimulus) =>
    truncateText(describeWithTitles(stimulus, pathTitle), MAX_LENGTH),
  );
  return { show, copies, lines: [input === undefined ? 'start' : `start with ${show(input, [])}`, ...lines] };
}
