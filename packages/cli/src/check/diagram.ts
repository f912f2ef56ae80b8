import { styleText } from 'node:util';
import type { TraceRecord } from '@synod/protocol';
import { forTerminal } from '@synod/terminal/escape';
import type { SpaceTimeOptions } from '@synod/trace';
import { type DiagramColourRole, spaceTimeAround } from '@synod/trace/internal';

const STYLES: Readonly<Record<DiagramColourRole, Parameters<typeof styleText>[0] | undefined>> = {
  time: 'dim',
  name: 'bold',
  line: 'dim',
  message: undefined,
  lost: 'red',
  request: 'cyan',
  timer: 'yellow',
  state: 'green',
  emit: 'blue',
  fault: 'red',
  note: 'magenta',
};

const paint = (text: string, tone: DiagramColourRole): string => {
  const style = STYLES[tone];
  return style ? styleText(style, forTerminal(text), { stream: process.stdout }) : forTerminal(text);
};

/** Width if stdout is not a terminal. */
const WIDTH = 120;

/**
 * Renders a run as a space-time diagram in the width of the terminal. `last` limits it to that many rows: the final
 * ones, and those around the times in `moments`.
 */
export function renderDiagram(
  records: readonly TraceRecord[],
  { last, marks }: { readonly last?: number; readonly marks?: SpaceTimeOptions['marks'] } = {},
  moments: readonly number[] = [],
): string {
  const width = Math.max(60, Math.min(200, process.stdout.columns ?? WIDTH));
  return spaceTimeAround(records, moments, {
    width,
    paint,
    ...(last !== undefined && { last }),
    ...(marks && { marks }),
  });
}
