import type { ChartState, ChartTransition } from '@synod/statechart/internal';
import { delayLabel } from '../time-text.ts';
import type { IconName, Rect, TextRow, TextSpan } from './drawing.ts';
import type { ChartFont, ChartLettering } from './text.ts';

// Lays out rows of text: entry and exit actions, transitions inside a state, and edge labels.

export const LINE_HEIGHT = 17;
const ICON = 17;
/** The baseline's offset from the top of a line. */
const BASELINE = 12.5;

interface Word {
  readonly text: string;
  readonly role: TextSpan['role'];
  /** Forces a line break before the word. */
  readonly fresh?: boolean;
}

const fontOf = (role: TextSpan['role']): ChartFont => (role === 'event' || role === 'target' ? 'event' : 'plain');

/** Wraps `words` to `width`, indenting continuation lines. */
function wrapWords(
  words: readonly Word[],
  width: number,
  left: number,
  lettering: ChartLettering,
): Rect & { spans: TextSpan[] } {
  const space = 4;
  const spans: TextSpan[] = [];
  let x = left;
  let line = 0;
  let right = left;
  for (const { text, role, fresh } of words) {
    const wide = lettering.measure(text, fontOf(role));
    if (spans.length > 0 && (fresh || x + wide > width)) {
      line += 1;
      x = left + 8;
    }
    const last = spans.at(-1);
    // Merge words of the same style into one span, so that the font determines the spacing.
    const joined = last?.role === role && last.y === line * LINE_HEIGHT + BASELINE ? `${last.text} ${text}` : undefined;
    if (last && joined !== undefined) {
      spans[spans.length - 1] = { ...last, text: joined };
      x = last.x + lettering.measure(joined, fontOf(role));
    } else {
      spans.push({ text, role, x, y: line * LINE_HEIGHT + BASELINE });
      x += wide;
    }
    right = Math.max(right, x);
    x += space;
  }
  return { x: 0, y: 0, width: right, height: (line + 1) * LINE_HEIGHT, spans };
}

function actionWords(actions: readonly string[], fresh: boolean, lettering: ChartLettering): Word[] {
  return actions.map((action, index) => ({
    text: `${index === 0 ? '/ ' : ''}${lettering.shorten(action)}${index < actions.length - 1 ? ',' : ''}`,
    role: 'action' as const,
    fresh: fresh && index === 0,
  }));
}

/** Entry or exit actions of a state; nothing when there are none. */
function actionRows(kind: 'entry' | 'exit', actions: readonly string[], lettering: ChartLettering): TextRow[] {
  if (actions.length === 0) return [];
  const words = actions.map((action, index) => ({
    text: `${lettering.shorten(action)}${index < actions.length - 1 ? ',' : ''}`,
    role: 'action' as const,
  }));
  return [{ kind, icon: kind, ...wrapWords(words, 300, ICON, lettering) }];
}

/** A row for each invoked actor: its logic, and its id if that differs. */
const invokeRows = (state: ChartState, lettering: ChartLettering): TextRow[] =>
  (state.invoke ?? []).map(({ id, src }) => {
    const words: Word[] = [{ text: lettering.shorten(src), role: 'event' }];
    if (id !== src && !id.endsWith(state.id)) words.push({ text: `as ${lettering.shorten(id)}`, role: 'action' });
    return { kind: 'invoke', icon: 'invoke', ...wrapWords(words, 300, ICON, lettering) };
  });

const DONE = /^xstate\.done\.(state|actor)\.(.+)$/;
const FAILED = /^xstate\.error\.actor\.(.+)$/;

/** Classifies a transition, separating XState's done and error events from ordinary ones. */
const rowKind = ({ kind, event }: ChartTransition): TextRow['kind'] =>
  kind !== 'event' ? kind : DONE.test(event) ? 'done' : FAILED.test(event) ? 'failed' : 'event';

/** The label for a transition's event. Eventless transitions are labelled `always`. */
export function eventLabel({ kind, event }: ChartTransition): string {
  if (kind === 'always') return 'always';
  if (kind === 'after') return delayLabel(event);
  const [, whose, name = ''] = DONE.exec(event) ?? [];
  if (whose !== undefined) return whose === 'state' ? 'done' : `${name} done`;
  const failed = FAILED.exec(event)?.[1];
  return failed === undefined ? event : `${failed} failed`;
}

/** A transition's event and guard, unshortened. */
export const triggerText = (transition: ChartTransition): string =>
  transition.guard === undefined ? eventLabel(transition) : `${eventLabel(transition)} [${transition.guard}]`;

const ICON_OF: Partial<Record<TextRow['kind'], IconName>> = {
  after: 'clock',
  always: 'bolt',
  done: 'check',
  failed: 'cross',
};
const kindIcon = (transition: ChartTransition): IconName | undefined => ICON_OF[rowKind(transition)];

function transitionRow(
  transition: ChartTransition,
  words: readonly Word[],
  icon: IconName | undefined,
  width: number,
  lettering: ChartLettering,
): TextRow {
  const { ref, guard, source } = transition;
  const isCut = guard !== undefined && words.some(({ role, text }) => role === 'guard' && text.includes('…'));
  const description = [isCut && triggerText(transition), transition.description].filter(Boolean).join('\n');
  const placed = wrapWords(words, width, icon ? ICON : 0, lettering);
  return {
    kind: rowKind(transition),
    ref,
    ...(icon ? { icon } : {}),
    ...(description ? { description } : {}),
    ...(source ? { source } : {}),
    ...placed,
  };
}

const head = (transition: ChartTransition, lettering: ChartLettering): Word[] => [
  { text: lettering.shorten(eventLabel(transition)), role: 'event' },
  ...(transition.guard === undefined
    ? []
    : [{ text: `[${lettering.shorten(transition.guard)}]`, role: 'guard' as const }]),
];

/** The row for a transition inside its state. `target` is given if it leaves the state without an edge. */
export function inlineTransitionRow(
  transition: ChartTransition,
  target: string | undefined,
  lettering: ChartLettering,
  width = 370,
): TextRow {
  const icon = target !== undefined ? 'out' : (kindIcon(transition) ?? (transition.reenter ? 'again' : 'stay'));
  const words = [...head(transition, lettering), ...actionWords(transition.actions, false, lettering)];
  if (target !== undefined) words.push({ text: `→ ${lettering.shorten(target)}`, role: 'target' });
  return transitionRow(transition, words, icon, width, lettering);
}

/** The row for a transition in an edge label. `target` is given if the edge ends at an ancestor of the real target. */
export function edgeLabelRow(
  transition: ChartTransition,
  target: string | undefined,
  lettering: ChartLettering,
): TextRow {
  const words = [...head(transition, lettering), ...actionWords(transition.actions, true, lettering)];
  if (target !== undefined) words.push({ text: `→ ${lettering.shorten(target)}`, role: 'target' });
  return transitionRow(transition, words, kindIcon(transition), 230, lettering);
}

/** The row for one event in a compact label, with each alternative guard on its own line. `isTerse` hides these. */
export function compactEdgeLabelRow(
  transition: ChartTransition,
  guards: readonly string[],
  lettering: ChartLettering,
  isTerse = false,
): TextRow {
  const word = { text: lettering.shorten(eventLabel(transition), 24), role: 'event' } as const;
  const conditions = guards.map(
    (guard, index): Word => ({
      text: `${index > 0 ? 'or ' : ''}[${lettering.shorten(guard, 32)}]`,
      role: 'guard',
      fresh: true,
    }),
  );
  const shown = isTerse ? conditions.slice(0, 1).map((): Word => ({ text: '[…]', role: 'guard' })) : conditions;
  return transitionRow(transition, [word, ...shown], kindIcon(transition), 400, lettering);
}

/** Stacks rows vertically from (`left`, `top`). Returns them with their total size. */
export function stackRows(
  rows: readonly TextRow[],
  left: number,
  top: number,
): { rows: TextRow[]; width: number; height: number } {
  let y = top;
  const placed = rows.map((row) => {
    const moved = { ...row, x: left, y };
    y += row.height;
    return moved;
  });
  return { rows: placed, width: Math.max(0, ...rows.map((row) => row.width)), height: y - top };
}

/** A compound state with more rows than this uses several columns. */
const TALL = 9;
const COLUMN_GAP = 28;

/** The column count for a state's rows. In a pane, a parent uses the pane's width, and a leaf wraps a long list. */
export function columnCount(rows: readonly TextRow[], isParent: boolean, paneWidth: number | undefined): number {
  if (paneWidth === undefined) return isParent ? Math.min(3, Math.ceil(rows.length / TALL)) : 1;
  let columns = Math.min(8, Math.ceil(rows.length / (isParent ? 2 : TALL)));
  while (columns > 1 && stackInColumns(rows, COLUMN_GAP, 0, columns).width > paneWidth - COLUMN_GAP) columns--;
  return columns;
}

/** Arranges rows in columns of similar height, starting at (`left`, `top`). */
export function stackInColumns(
  rows: readonly TextRow[],
  left: number,
  top: number,
  columns: number,
): ReturnType<typeof stackRows> {
  const each = rows.reduce((sum, row) => sum + row.height, 0) / columns;
  const parts = Array.from({ length: columns }, (): TextRow[] => []);
  let before = 0;
  for (const row of rows) {
    parts[Math.min(columns - 1, Math.floor(before / each))]?.push(row);
    before += row.height;
  }
  let x = left;
  const placed = parts
    .filter((part) => part.length > 0)
    .map((part) => {
      const column = stackRows(part, x, top);
      x += column.width + COLUMN_GAP;
      return column;
    });
  return {
    rows: placed.flatMap((column) => column.rows),
    width: x - COLUMN_GAP - left,
    height: Math.max(0, ...placed.map((column) => column.height)),
  };
}

/** The rows for a state's entry actions, invocations and exit actions. */
export const stateActionRows = (state: ChartState, lettering: ChartLettering): TextRow[] => [
  ...actionRows('entry', state.entry, lettering),
  ...invokeRows(state, lettering),
  ...actionRows('exit', state.exit, lettering),
];

/** The names that a state's box and transitions show. */
export const namesIn = ({ key, tags, entry, exit, invoke = [], transitions }: ChartState): string[] => [
  ...[key, ...tags, ...entry, ...exit],
  ...invoke.flatMap(({ id, src }) => [id, src]),
  ...transitions.flatMap((transition) => [eventLabel(transition), transition.guard ?? '', ...transition.actions]),
];
