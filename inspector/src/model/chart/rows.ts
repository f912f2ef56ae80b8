import type { Chart } from '@synod/protocol';
import type { ChartState, ChartTransition, TransitionRef } from '@synod/statechart/internal';
import { delayLabel } from '../time-text.ts';
import { withActorNames } from './actor-names.ts';
import type { IconName, Rect, TextRow, TextSpan } from './drawing.ts';
import { shortStateName, transitionsByRef } from './lookup.ts';
import type { RoutedTransition } from './routes.ts';
import type { ChartFont, MeasureText } from './text.ts';

// Lays out rows of text: entry and exit actions, transitions inside a state, and edge labels.

export const LINE_HEIGHT = 17;
const ICON = 17;
/** The baseline's offset from the top of a line. */
const BASELINE = 12.5;

/** The widths at which text wraps. */
const WRAP = { label: 220, row: 320 };
/** In a label with more characters, the guard and the actions each begin a line. */
const SHORT_LABEL = 24;
/** The rest of a longer guard or action is cut off. */
const MAX_WORDS = 300;

/** Measures and shortens the names of one chart. */
export interface RowContext {
  readonly measure: MeasureText;
  readonly shorten: (name: string, length?: number) => string;
  /** The chart before folding. */
  readonly chart: Chart;
}

interface Word extends Pick<TextSpan, 'text' | 'role' | 'state'> {
  /** Forces a line break before the word. */
  readonly fresh?: boolean;
}

const fontOf = (role: TextSpan['role']): ChartFont => (role === 'event' || role === 'target' ? 'event' : 'plain');

/** Wraps `words` to `width`, indenting continuation lines. */
function wrapWords(
  words: readonly Word[],
  width: number,
  left: number,
  context: RowContext,
): Rect & { spans: TextSpan[] } {
  const space = 4;
  const spans: TextSpan[] = [];
  let x = left;
  let line = 0;
  let right = left;
  for (const { text, role, state, fresh } of words) {
    const wide = context.measure(text, fontOf(role));
    if (spans.length > 0 && (fresh || x + wide > width)) {
      line += 1;
      x = left + 8;
    }
    const last = spans.at(-1);
    // Merge words of the same style into one span, so that the font determines the spacing.
    const isAlike = last?.role === role && last.state === state && last.y === line * LINE_HEIGHT + BASELINE;
    const joined = isAlike ? `${last.text} ${text}` : undefined;
    if (last && joined !== undefined) {
      spans[spans.length - 1] = { ...last, text: joined };
      x = last.x + context.measure(joined, fontOf(role));
    } else {
      spans.push({ text, role, x, y: line * LINE_HEIGHT + BASELINE, ...(state !== undefined && { state }) });
      x += wide;
    }
    right = Math.max(right, x);
    x += space;
  }
  return { x: 0, y: 0, width: right, height: (line + 1) * LINE_HEIGHT, spans };
}

/** Splits a text where it may wrap. */
function wordsOf(text: string, role: Word['role'], { shorten }: RowContext, isFresh = false): Word[] {
  // The number of a branch stays with its guard.
  const all = text.split(/(?<!^\d+)\s+/).filter(Boolean);
  const words = all.length > MAX_WORDS ? [...all.slice(0, MAX_WORDS), '…'] : all;
  return words.map((word, at) => ({
    text: shorten(word, role === 'guard' ? 100 : undefined),
    role,
    fresh: isFresh && at === 0,
  }));
}

function actionWords(actions: readonly string[], context: RowContext): Word[] {
  // An action such as "sets a, b" may have commas of its own.
  const separator = actions.some((action) => action.includes(' ')) ? '; ' : ', ';
  return wordsOf(actions.join(separator), 'action', context);
}

/** Entry or exit actions of a state; nothing when there are none. */
const actionRows = (kind: 'entry' | 'exit', actions: readonly string[], context: RowContext): TextRow[] =>
  actions.length === 0
    ? []
    : [{ kind, icon: kind, ...wrapWords(actionWords(actions, context), WRAP.row, ICON, context) }];

/** A row for each invoked actor: its logic, and its id if that differs. */
const invokeRows = (state: ChartState, context: RowContext): TextRow[] =>
  (state.invoke ?? []).map(({ id, src }) => {
    const words: Word[] = [{ text: context.shorten(src), role: 'event' }];
    if (id !== src && !id.endsWith(state.id)) words.push({ text: `as ${context.shorten(id)}`, role: 'action' });
    return { kind: 'invoke', icon: 'invoke', ...wrapWords(words, WRAP.row, ICON, context) };
  });

const DONE = /^xstate\.done\.(state|actor)\.(.+)$/;
const FAILED = /^xstate\.error\.actor\.(.+)$/;

/** Classifies a transition, separating XState's done and error events from ordinary ones. */
export const rowKind = ({ kind, event }: ChartTransition): TextRow['kind'] =>
  kind !== 'event' ? kind : DONE.test(event) ? 'done' : FAILED.test(event) ? 'failed' : 'event';

/**
 * The label for a transition's event. Eventless transitions are labelled `always`.
 * On the page of a machine, an actor's result has the `verb` of its step, such as `resolves`.
 */
export function eventLabel({ kind, event, verb }: ChartTransition & { readonly verb?: string }): string {
  if (kind === 'always') return 'always';
  if (kind === 'after') return delayLabel(event);
  const [, whose, name = ''] = DONE.exec(event) ?? [];
  if (whose !== undefined) return whose === 'state' ? 'done' : `${name} ${verb ?? 'done'}`;
  const failed = FAILED.exec(event)?.[1];
  return failed === undefined ? event : `${failed} ${verb ?? 'failed'}`;
}

/** Returns a transition's guard, after its place among the branches of its event: `1 [isValid]`, `2 else`. */
function conditionOf(chart: Chart, { ref, guard }: ChartTransition): string {
  const eventOf = (each: TransitionRef) => each.slice(0, each.lastIndexOf('['));
  const siblings = transitionsByRef(chart).get(ref)?.state.transitions ?? [];
  const branches = siblings.map((each) => each.ref).filter((each) => eventOf(each) === eventOf(ref));
  const test = guard === undefined ? '' : `[${guard}]`;
  const place = branches.indexOf(ref) + 1;
  return branches.length < 2 ? test : `${place} ${test || (place > 1 ? 'else' : '')}`;
}

/** A transition's event and condition, unshortened. */
export function triggerText(chart: Chart, ref: TransitionRef): string {
  const { transition } = transitionsByRef(withActorNames(chart)).get(ref) ?? {};
  return transition ? `${eventLabel(transition)} ${conditionOf(chart, transition)}`.trim() : ref;
}

const ICON_OF: Partial<Record<TextRow['kind'], IconName>> = {
  after: 'clock',
  always: 'bolt',
  done: 'check',
  failed: 'cross',
};

/** The row for a transition, in an edge's label or inside its state. */
export function transitionRow(
  { transition, named }: RoutedTransition,
  place: keyof typeof WRAP,
  context: RowContext,
): TextRow {
  const { ref, actionLabels: actions = transition.actions, source } = transition;
  const reenter = transition.reenter && transition.targets.length > 0;
  const { chart, shorten } = context;
  const isLabel = place === 'label';
  const kind = rowKind(transition);
  const icon = ICON_OF[kind] ?? (isLabel ? undefined : named.length > 0 ? 'out' : reenter ? 'again' : 'stay');
  const event = eventLabel(transition);
  const condition = conditionOf(chart, transition);
  const isLong = (...texts: readonly string[]) => isLabel && texts.join(' ').length > SHORT_LABEL;
  const trigger: Word[] = [
    { text: shorten(event), role: 'event' },
    ...wordsOf(condition, 'guard', context, isLong(event, condition)),
  ];
  const words: Word[] = [
    ...trigger,
    ...named.map((state): Word => ({ text: `→ ${shorten(shortStateName(chart, state))}`, role: 'target', state })),
    ...wordsOf(reenter ? '(reenter)' : '', 'action', context),
    ...actionWords(actions, context).map((word, at) =>
      at > 0 ? word : { ...word, text: `/ ${word.text}`, fresh: isLong(event, condition, ...actions) },
    ),
  ];
  const isCut = trigger.some(({ text }) => text.includes('…'));
  const description = [isCut && triggerText(chart, ref), transition.description].filter(Boolean).join('\n');
  return {
    kind,
    ref,
    ...(icon && { icon }),
    ...(description ? { description } : {}),
    ...(source ? { source } : {}),
    ...wrapWords(words, WRAP[place], icon ? ICON : 0, context),
  };
}

const COLUMN_GAP = 28;

/** Stacks rows in columns of similar height, from (`left`, `top`). Returns them with their total size. */
export function stackRows(rows: readonly TextRow[], left: number, top: number, columns = 1) {
  const share = rows.reduce((sum, row) => sum + row.height, 0) / columns;
  const size = { width: 0, height: 0 };
  let column = { index: 0, x: 0, start: 0 };
  let stacked = 0;
  const placed = rows.map((row): TextRow => {
    const index = Math.floor(stacked / share);
    if (index > column.index) column = { index, x: size.width + COLUMN_GAP, start: stacked };
    const y = stacked - column.start;
    stacked += row.height;
    size.width = Math.max(size.width, column.x + row.width);
    size.height = Math.max(size.height, y + row.height);
    return { ...row, x: left + column.x, y: top + y };
  });
  return { rows: placed, ...size };
}

/** The rows for a state's entry actions, invocations and exit actions. */
export const stateActionRows = (state: ChartState, context: RowContext): TextRow[] => [
  ...actionRows('entry', state.entryLabels ?? state.entry, context),
  ...invokeRows(state, context),
  ...actionRows('exit', state.exitLabels ?? state.exit, context),
];

/** The names that a state's box and transitions show. */
export const namesIn = ({ key, tags, entry, exit, invoke = [], transitions }: ChartState): string[] => [
  ...[key, ...tags, ...entry, ...exit],
  ...invoke.flatMap(({ id, src }) => [id, src]),
  ...transitions.flatMap((transition) => [eventLabel(transition), ...transition.actions]),
];
