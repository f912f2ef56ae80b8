import { truncateText } from '@synod/protocol/internal/trace';
import { DiagramLine } from './canvas.ts';
import type { DiagramColumns } from './columns.ts';
import type { DiagramColourRole, DiagramRow } from './rows.ts';

type RowOf<K extends DiagramRow['kind']> = Extract<DiagramRow, { kind: K }>;

/** Draws rows in order, and tracks which actors are down. */
export class RowRenderer {
  readonly #columns: DiagramColumns;
  readonly #width: number;
  readonly #down = new Set<number>();

  constructor(columns: DiagramColumns, width: number) {
    this.#columns = columns;
    this.#width = width;
  }

  /** Updates which actors are down after this row, without drawing it. */
  pass(row: DiagramRow): void {
    if (row.kind !== 'mark' || !row.becomes) return;
    for (const name of row.columns) {
      const index = this.#columns.indexOf(name);
      if (index !== undefined) this.#down[row.becomes === 'down' ? 'add' : 'delete'](index);
    }
  }

  /** Draws a row. The second result is 1 if `next` was drawn on the same line, otherwise 0. */
  draw(row: DiagramRow, next: DiagramRow | undefined): readonly [DiagramLine, 0 | 1] {
    const line = this.#lifelines();
    switch (row.kind) {
      case 'mark':
        this.#mark(line, row);
        return [line, 0];
      case 'sent':
        this.#sent(line, row);
        return [line, 0];
      case 'start':
        this.#start(line, row);
        return [line, 0];
      case 'across':
        this.#across(line, row.text);
        return [line, 0];
      default:
        return [line, this.#arrow(line, row, next)];
    }
  }

  #lifelines(): DiagramLine {
    const line = new DiagramLine(this.#width);
    for (const [index, at] of this.#columns.at.entries()) line.put(at, this.#down.has(index) ? '╎' : '│', 'line');
    return line;
  }

  #x = (index: number): number => this.#columns.at[index] as number;

  /** Writes an actor's text in its column, or beside the columns after its name. */
  #tell(line: DiagramLine, actor: string, text: string, tone: DiagramColourRole): void {
    const { textAt, indexOf, nameOf } = this.#columns;
    const index = indexOf(actor) ?? 0;
    if (textAt === undefined) line.put(this.#x(index) + 1, ` ${text} `, tone);
    else line.put(textAt, `${nameOf(actor)}: ${text}`, tone);
  }

  #mark(line: DiagramLine, row: RowOf<'mark'>): void {
    const { columns, symbol, text, tone } = row;
    const known = columns.filter((name) => this.#columns.indexOf(name) !== undefined);
    for (const name of known) line.put(this.#x(this.#columns.indexOf(name) as number), symbol, tone);
    this.pass(row);
    const last = known.at(-1);
    if (last !== undefined) this.#tell(line, last, text, tone);
  }

  #sent(line: DiagramLine, { column, text, to }: RowOf<'sent'>): void {
    const index = this.#columns.indexOf(column);
    if (index === undefined) return;
    const receivers = to
      .map(({ name, tag }) => `${this.#columns.nameOf(name)}${tag === undefined ? '' : ` #${tag}`}`)
      .join(', ');
    const suffix = ` → ${receivers}`;
    // Truncate the message's fields rather than the list of receivers.
    const room = this.#width - (this.#columns.textAt ?? this.#x(index)) - suffix.length - 4;
    line.put(this.#x(index), '○', 'message');
    this.#tell(line, column, `${truncateText(text, Math.max(8, room))}${suffix}`, 'message');
  }

  #start(line: DiagramLine, { states }: RowOf<'start'>): void {
    const { textAt, cell } = this.#columns;
    const told: string[] = [];
    for (const [actor, state] of states) {
      const index = this.#columns.indexOf(actor);
      if (index === undefined) continue;
      line.put(this.#x(index), '◆', 'state');
      if (textAt === undefined) line.put(this.#x(index) + 2, truncateText(state, cell - 3), 'state');
      else told.push(state);
    }
    const distinct = new Set(told);
    if (textAt !== undefined)
      line.put(textAt, distinct.size === 1 ? `all: ${told[0]}` : [...distinct].join(', '), 'state');
  }

  #across(line: DiagramLine, text: string): void {
    const { at, textAt } = this.#columns;
    const from = at[0] ?? 0;
    const to = textAt ?? this.#width;
    line.put(from, '┄'.repeat(Math.max(0, to - from - 1)), 'note');
    const most = this.#width - from - 6;
    line.put(textAt ?? from + 3, ` ${truncateText(text, most)} `, 'note');
  }

  /** Returns 1 if the receiver's new state is drawn in the same line. */
  #arrow(line: DiagramLine, row: RowOf<'arrow'>, next: DiagramRow | undefined): 0 | 1 {
    const from = this.#columns.indexOf(row.from);
    const to = this.#columns.indexOf(row.to);
    const tone = row.lost ? 'lost' : 'message';
    const label = `${row.tag === undefined ? '' : `#${row.tag} `}${row.text}`;
    if (from === undefined || to === undefined || from === to) {
      const index = to ?? from;
      if (index === undefined) return 0;
      line.put(this.#x(index), row.lost ? '✗' : from === to ? '↺' : '▷', tone);
      const isOther = row.from !== row.to;
      const others = [
        isOther && (from === undefined || from === to) && ` from ${row.from}`,
        to === undefined && ` to ${row.to}`,
      ];
      this.#tell(line, to === undefined ? row.from : row.to, `${label}${others.filter(Boolean).join('')}`, tone);
      return 0;
    }
    this.#shaft(line, from, to, row.lost);
    const { textAt, names, nameOf } = this.#columns;
    const left = this.#x(Math.min(from, to));
    const right = this.#x(Math.max(from, to));
    const hidden = [row.from, row.to].filter((actor) => !names.includes(nameOf(actor)));
    const told = hidden.length > 0 ? `${label} (${hidden.join(' to ')})` : label;
    if (textAt === undefined) {
      const text = ` ${fitted(label, right - left - 6)} `;
      line.put(left + 1 + Math.floor((right - left - 1 - text.length) / 2), text, tone);
    } else line.put(textAt, told, tone);
    const state = stateAfter(row, next);
    if (!state) return 0;
    if (textAt !== undefined) {
      line.put(this.#x(to), state.symbol, state.tone);
      line.put(textAt + told.length + 2, `${state.symbol} ${state.text}`, state.tone);
      return 1;
    }
    if (from > to) return 0;
    line.put(this.#x(to), `${state.symbol} ${state.text} `, state.tone);
    return 1;
  }

  #shaft(line: DiagramLine, from: number, to: number, lost: boolean): void {
    const rightwards = from < to;
    const left = this.#x(Math.min(from, to));
    const right = this.#x(Math.max(from, to));
    const tone = lost ? 'lost' : 'message';
    line.put(left + 1, (lost ? '╌' : '─').repeat(right - left - 1), tone);
    for (let index = Math.min(from, to) + 1; index < Math.max(from, to); index++) line.put(this.#x(index), '┼', tone);
    if (!this.#down.has(from)) line.put(this.#x(from), rightwards ? '├' : '┤', 'line');
    line.put(rightwards ? right - 1 : left + 1, lost ? '✗' : rightwards ? '▶' : '◀', tone);
  }
}

/** Shortens a message's label to a width. If too little of its fields would remain, only the type is kept. */
function fitted(label: string, room: number): string {
  const brace = label.indexOf('{');
  if (label.length <= room || brace < 0 || room >= brace + 12) return truncateText(label, room);
  return truncateText(label.slice(0, brace), room);
}

/** Returns the next row if it shows the state change that the message caused. */
function stateAfter(arrow: RowOf<'arrow'>, next: DiagramRow | undefined): RowOf<'mark'> | undefined {
  if (arrow.lost || next?.kind !== 'mark' || next.tone !== 'state') return undefined;
  return next.columns[0] === arrow.to && next.at === arrow.at ? next : undefined;
}
