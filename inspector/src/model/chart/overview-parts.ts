import type { Chart } from '@synod/protocol';
import type { ChartState, ChartTransition } from '@synod/statechart/internal';
import type { DrawnEdge, EdgeLabel, StateBox, TextRow } from './drawing.ts';
import { figureLabel } from './figure.ts';
import { pathToState, shortStateName } from './lookup.ts';
import { arrowLabel, isUsual, lineBreaks, type OutlineEdge, shortTriggerLabel } from './outline.ts';
import { rowKind } from './rows.ts';
import { statesIn } from './states.ts';
import { type MeasureText, truncateName } from './text.ts';

// The boxes, arrows and labels of the detail `overview`. The overview of a cluster's roles uses them too.

export interface OverviewContext {
  /** The chart before folding. */
  readonly chart: Chart;
  readonly measure: MeasureText;
}

const LINE = 15;
const BASELINE = 11.5;
const ICON = 17;
const TITLE = 30;
const SIDE = 12;
const GAP = 6;
/** A label with more characters takes two lines. */
const SHORT_LABEL = 16;
/** The width of a line of notes or of children's names, unless their state is wider. */
const NOTES_WIDTH = { least: 130, most: 260 };
const MAX_NOTE_LINES = 4;

/** The tooltip of an arrow or a note. */
export const triggerList = (transitions: readonly ChartTransition[]): string =>
  [...new Set(transitions.map(shortTriggerLabel))].join('\n');

/** The text of an arrow or a note. That of a protocol with a view names events, as the chart of its cluster does. */
export const overviewText = ({ view }: Chart, transitions: ChartTransition[]): string =>
  view ? figureLabel({ transitions }) : arrowLabel(transitions);

export function textRow(
  lines: readonly string[],
  transitions: readonly ChartTransition[],
  measure: MeasureText,
): TextRow {
  const width = Math.max(...lines.map((text) => measure(text, 'plain')));
  const spans = lines.map((text, at) => ({ text, role: 'action' as const, x: 0, y: at * LINE + BASELINE }));
  const description = triggerList(transitions);
  const refs = transitions.map(({ ref }) => ref);
  return { kind: 'event', x: 0, y: 0, width, height: lines.length * LINE + 1, spans, refs, description };
}

/** An arrow starts at its state's border, so its label must say if only substates have its transitions. */
function innerSourceLines({ from, transitions }: OutlineEdge, chart: Chart): string[] {
  const refs = new Set(transitions.map(({ ref }) => ref));
  const substates = (pathToState(chart, from).at(-1)?.states ?? []).flatMap(statesIn);
  const countIn = (state: ChartState) => state.transitions.filter(({ ref }) => refs.has(ref)).length;
  const sources = substates.filter((each) => countIn(each) > 0);
  if (sources.reduce((sum, each) => sum + countIn(each), 0) < refs.size) return [];
  return [`in ${sources.length > 1 ? `${sources.length} substates` : truncateName(sources[0]?.key ?? '', 20)}`];
}

/** One of the arrows between siblings, still without its points and its label. */
export const overviewEdge = (edge: OutlineEdge, arrows: readonly OutlineEdge[]): DrawnEdge => ({
  kind: 'transition',
  from: edge.from,
  to: edge.to,
  points: [],
  refs: edge.transitions.map(({ ref }) => ref),
  ...(arrows.some(isUsual) && { isUsual: isUsual(edge) }),
});

export function labelOf(row: TextRow): EdgeLabel {
  return { x: 0, y: 0, width: row.width + 6, height: row.height + 2, rows: [{ ...row, x: 3, y: 1 }] };
}

export function overviewLabel(edge: OutlineEdge, { chart, measure }: OverviewContext): EdgeLabel {
  const { transitions } = edge;
  const text = overviewText(chart, transitions);
  const lines = text.length > SHORT_LABEL ? (lineBreaks(text).at(-1) ?? []) : [text];
  const plain = textRow([...lines, ...innerSourceLines(edge, chart)], transitions, measure);
  const spans = plain.spans.map((span) => ({ ...span, x: ICON }));
  // The clock carries the countdown ring.
  const row: TextRow = transitions.every((each) => rowKind(each) === 'after')
    ? { ...plain, kind: 'after', icon: 'clock', width: plain.width + ICON, spans }
    : plain;
  return labelOf(row);
}

/** Places rows from left to right in lines. The number of those that find no room ends the last line. */
function flow(rows: readonly TextRow[], width: number, top: number, measure: MeasureText): TextRow[] {
  const placed: TextRow[] = [];
  let x = 0;
  let line = 0;
  for (const [at, row] of rows.entries()) {
    const isFull = x > 0 && x + row.width > width;
    const isLast = isFull && line === MAX_NOTE_LINES - 1;
    if (isFull && !isLast) [x, line] = [0, line + 1];
    const shown = isLast ? textRow([`+${rows.length - at}`], [], measure) : row;
    placed.push({ ...shown, x: SIDE + x, y: top + line * LINE });
    if (isLast) break;
    x += row.width + GAP;
  }
  return placed;
}

/**
 * The box of a state around contents of this `width`. A folded state lists its children. A note names each target
 * that none of `arrows` joins with this very state, and another the transitions that enter it again.
 */
export function overviewBox(
  state: ChartState,
  arrows: readonly OutlineEdge[],
  width: number,
  { chart, measure }: OverviewContext,
): StateBox {
  const { id, kind, description, transitions } = state;
  const path = pathToState(chart, id);
  const isOpen = state.states.length > 0;
  const inner = isOpen ? [] : (path.at(-1)?.states ?? []);
  const own = arrows.filter(({ from }) => from === id);
  const isEntered = (target: string) =>
    own.some(({ to }) => to === target || pathToState(chart, to).at(-1)?.initial === target);
  const targets = new Set(transitions.flatMap((each) => each.targets));
  const notes = [...targets]
    .filter((target) => target !== id && !isEntered(target))
    .map((target) => {
      const leading = transitions.filter((each) => each.targets.includes(target));
      const note = `→ ${truncateName(shortStateName(chart, target), 28)}`;
      return textRow([isOpen ? `${overviewText(chart, leading)} ${note}` : note], leading, measure);
    });
  const again = (path.at(-1)?.transitions ?? []).filter((each) => each.reenter && each.targets.includes(id));
  if (again.length > 0) notes.push(textRow([`${overviewText(chart, again)} (reenter)`], again, measure));
  const siblings = path.at(-2)?.states.map(({ key }) => key);
  const key = truncateName(state.key, 32, siblings);
  const children = inner.map((child, at) => ({
    ...textRow([truncateName(child.key, 28) + (at < inner.length - 1 ? ',' : '')], [], measure),
    child: child.id,
  }));
  const listWidth = children.reduce((sum, row) => sum + row.width + GAP, 0) / (MAX_NOTE_LINES - 1);
  const room = Math.max(
    NOTES_WIDTH.least,
    Math.min(listWidth, NOTES_WIDTH.most),
    measure(key, 'title'),
    width - 2 * SIDE,
  );
  const listed = flow(children, room, TITLE - 5, measure);
  const rows = [...listed, ...flow(notes, room, (listed.at(-1)?.y ?? TITLE - 5 - LINE) + LINE, measure)];
  const header = Math.max(TITLE, ...rows.map(({ y }) => y + LINE + 6));
  const drawn = [...own.flatMap((edge) => edge.transitions.map(({ ref }) => ref)), ...rows.flatMap(({ refs }) => refs)];
  const all = [state, ...inner.flatMap(statesIn)].flatMap((each) => each.transitions.map(({ ref }) => ref));
  return {
    ...{ id, key, kind, header, rows, x: 0, y: 0, height: header, depth: path.length - 1, folds: false, badges: [] },
    ...(description !== undefined && { description }),
    ...(inner.length > 0 && { folded: inner.flatMap(statesIn).length }),
    region: path.at(-2)?.kind === 'parallel',
    hidden: [...new Set(all)].filter((ref) => !drawn.includes(ref)),
    width: Math.max(width, measure(key, 'title') + 2 * SIDE, ...rows.map((row) => row.x + row.width + SIDE)),
  };
}
