import { SynodError, type TraceRecord } from '@synod/protocol';
import type { TraceHeader } from '@synod/protocol/internal/trace';
import { checkOptions } from '@synod/statechart/internal';
import { DiagramLine, type DiagramPainter } from './canvas.ts';
import { columnsOf, type DiagramColumns } from './columns.ts';
import { RowRenderer } from './drawing.ts';
import { actorsOf, type DiagramColourRole, type DiagramRow, diagramRows, type RowOptions } from './rows.ts';
import { type VisibleRowsOptions, visibleRows, withMessageNumbers, withoutRedundantSendRows } from './window.ts';

/** The options of `spaceTime`. */
export interface SpaceTimeOptions extends RowOptions, VisibleRowsOptions {
  /** Characters per line, at least 40. Default 100. */
  readonly width?: number;
  /** Whether each actor (default) or each node has a column. */
  readonly by?: 'actor' | 'node';
  /** Colours the diagram. Default: plain text. */
  readonly paint?: DiagramPainter;
}

/**
 * Draws a trace as a space-time diagram in text (Lamport, *Time, Clocks, and the Ordering of Events in a Distributed
 * System*, 1978, figure 1).
 * Each actor has a column, and time runs down.
 * A message is an arrow from its sender to its receiver at the time of receipt.
 * Symbols: `○` a message is sent, and `#n` marks where it arrives; `✗` it is lost; `▷` a request; `◷` a timer fires;
 * `◆` a new state; `·` a change within a state; `»` an emitted event; `✖` a crash; `↻` a restart.
 * @throws SynodError `DIAGRAM_WIDTH` when the width is below 40.
 */
export function spaceTime(trace: readonly (TraceRecord | TraceHeader)[], options: SpaceTimeOptions = {}): string {
  checkOptions('spaceTime', options, 'by paint width changes details ignored marks around last');
  return spaceTimeAround(trace, [], options);
}

/** Like `spaceTime`, but a diagram that is cut to `last` rows also shows the rows around the times in `moments`. */
export function spaceTimeAround(
  trace: readonly (TraceRecord | TraceHeader)[],
  moments: readonly number[],
  options: SpaceTimeOptions,
): string {
  const { width = 100, by = 'actor', paint } = options;
  if (!(width >= 40))
    throw new SynodError('DIAGRAM_WIDTH', `A diagram cannot be ${width} characters wide; give it 40 or more.`);
  const records = trace.filter((record): record is TraceRecord => record.type !== 'header');
  const all = withoutRedundantSendRows(diagramRows(records, options));
  const shown = visibleRows(all, options, moments);
  const rows = withMessageNumbers(shown.map((index) => all[index] as DiagramRow));
  if (rows.length === 0) return '(nothing happened)';
  const times = rows.map(({ at }) => timeOf(at));
  const margin = Math.max(2, ...times.map((time) => time.length)) + 2;
  const actors = actorsOf(records);
  const columns = columnsOf(actors, { width, margin, by });

  const drawing = new RowRenderer(columns, width);
  const lines = [...legendOf(columns, margin, width), header(columns, width)];
  for (let index = 0; index < rows.length; index++) {
    const row = rows[index] as DiagramRow;
    const hidden = all.slice((shown[index - 1] ?? -1) + 1, shown[index]);
    for (const each of hidden) drawing.pass(each);
    if (hidden.length > 0) lines.push(ellipsis(margin, width, hidden.length, index === 0 ? 'before' : 'between'));
    const isSame = index > 0 && times[index - 1] === times[index];
    const [line, taken] = drawing.draw(
      row,
      shown[index + 1] === (shown[index] as number) + 1 ? rows[index + 1] : undefined,
    );
    if (!isSame) line.put(0, (times[index] as string).padStart(margin - 2), 'time');
    lines.push(line);
    index += taken;
  }
  const after = all.length - 1 - (shown.at(-1) as number);
  if (after > 0) lines.push(ellipsis(margin, width, after, 'after'));
  return lines.map((line) => line.text(paint)).join('\n');
}

const timeOf = (at: number): string => String(Number(at.toFixed(3)));

function header({ names, at }: DiagramColumns, width: number): DiagramLine {
  const line = new DiagramLine(width);
  for (const [index, name] of names.entries()) line.put(at[index] as number, name, 'name');
  return line;
}

function legendOf({ legend }: DiagramColumns, margin: number, width: number): readonly DiagramLine[] {
  const room = width - margin;
  return legend.flatMap((text) => {
    const lines: string[] = [];
    for (const word of text.split('  ')) {
      const last = lines.at(-1);
      if (last !== undefined && last.length + word.length + 2 <= room) lines[lines.length - 1] = `${last}  ${word}`;
      else lines.push(word);
    }
    return lines.map((each) => lineOf(width, margin, each, 'name'));
  });
}

const ellipsis = (margin: number, width: number, count: number, where: string): DiagramLine =>
  lineOf(width, margin, `⋮ ${count} ${count === 1 ? 'row' : 'rows'} ${where}`, 'note');

function lineOf(width: number, at: number, text: string, tone: DiagramColourRole): DiagramLine {
  const line = new DiagramLine(width);
  line.put(at, text, tone);
  return line;
}
