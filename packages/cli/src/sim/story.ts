import type { NarratedStory, StoryLine } from '@synod/inspector/internal';
import { forTerminal } from '@synod/terminal/escape';
import { failureLine, formatCount, paint } from '@synod/terminal/output';

/** The story of a run for the terminal. `last` limits it to that many final lines. */
export function describeStory({ lines, isThinned, explanation }: NarratedStory, last = lines.length): string {
  const shown = forTerminal(lines.slice(-last));
  const omitted = lines.length - shown.length;
  const width = Math.max(0, ...shown.map(({ when }) => when.split(' … ')[0]?.length ?? 0));
  return [
    ...(isThinned ? [dim('The run is long, so minor lines from its earlier part are omitted.')] : []),
    ...(omitted > 0 ? [dim(`${formatCount(omitted)} earlier lines are left out; --all shows them.`)] : []),
    ...shown.map((line) => describeLine(line, width)),
    ...describeExplanation(explanation),
  ].join('\n');
}

/** The lines that explain a violation, after an empty one. */
export function describeExplanation(explanation: readonly string[] = []): string[] {
  const [headline, ...details] = forTerminal(explanation);
  return headline === undefined ? [] : ['', failureLine(headline), ...details.map((line) => `  ${line}`)];
}

const dim = (text: string): string => paint('dim', text, process.stdout);
const bold = (text: string): string => paint('bold', text, process.stdout);

function describeLine({ when, tone, text, alarm, detail }: StoryLine, width: number): string {
  const sentence = tone === 'routine' ? dim(text) : tone === 'plain' ? text : bold(text);
  return `${dim(when.padEnd(width))}  ${[sentence, alarm && paint('red', alarm, process.stdout), detail && dim(detail)].filter(Boolean).join(' ')}`;
}
