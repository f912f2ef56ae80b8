import type { ChartState } from '@synod/statechart/internal';
import type { ChartDetail, EdgeLabel, StateBadge, StateBox } from './drawing.ts';
import type { FoldedContents } from './fold.ts';
import { pathToState } from './lookup.ts';
import type { ChartRoutes, EdgeRoute, RoutedTransition } from './routes.ts';
import { LINE_HEIGHT, type RowContext, stackRows, stateActionRows, transitionRow } from './rows.ts';

// Computes the sizes of state boxes and labels, before layout.

/** The inputs that determine a box's size. */
export interface SizingContext extends RowContext {
  readonly routes: ChartRoutes;
  readonly detail: ChartDetail;
  readonly folded: ReadonlyMap<string, FoldedContents>;
  readonly hasFigures?: boolean;
}

/** The room for a state's figures, at the end of its header. */
export const FIGURES_HEIGHT = { leaf: 44, parent: 22 };
const FIGURES_WIDTH = { leaf: 108, parent: 190 };

const TITLE = 31;
const SIDE = 12;
const BADGE_GAP = 10;
/** The side of the button that folds a state. */
export const FOLD_BUTTON = 24;
/** A parent or the root gets a further column, up to three, for this many rows. */
const TALL = 9;

const HISTORY = 28;

/** Matches a line of a description: whole words of up to 40 characters, or a part of a longer word. */
const DESCRIPTION_LINE = /\S.{0,39}(?=\s|$)|\S{40}/gu;
const MAX_DESCRIPTION_LINES = 4;

function wrapDescription(description = ''): readonly string[] {
  const lines = description.replace(/\s+/g, ' ').match(DESCRIPTION_LINE) ?? [];
  return lines.length > MAX_DESCRIPTION_LINES
    ? [...lines.slice(0, MAX_DESCRIPTION_LINES - 1), `${lines[MAX_DESCRIPTION_LINES - 1]} …`]
    : lines;
}

/** A state's badges: its kind, its tags and the number of folded states. */
function badgesOf(
  { kind, tags, output }: ChartState,
  folded: number | undefined,
  { detail, measure, shorten }: SizingContext,
): StateBadge[] {
  // A final state has a double border instead of a badge.
  const kinds = kind === 'parallel' ? [kind] : [];
  const facts = [...kinds, ...(output ? ['output'] : []), ...tags.map((tag) => shorten(tag, 16))];
  const count = folded === undefined ? [] : [folded === 1 ? '1 state' : `${folded} states`];
  const texts = [...new Set([...count, ...(detail !== 'full' ? [] : facts)])];
  return texts.map((text) => ({ text, width: Math.ceil(measure(text, 'plain') + 12) }));
}

/** The box of `state` without its children, at the origin. For a compound state, this is the header. */
export function stateBox(state: ChartState, sizing: SizingContext): StateBox {
  const { chart, measure, shorten } = sizing;
  const path = pathToState(chart, state.id);
  const depth = path.length - 1;
  const folded = sizing.folded.get(state.id);
  const common = {
    id: state.id,
    key: shorten(state.key),
    kind: state.kind,
    ...(state.history ? { history: state.history } : {}),
    ...(state.source ? { source: state.source } : {}),
    folds: depth > 0 && (state.states.length > 0 || folded !== undefined),
    ...(folded ? { folded: folded.states } : {}),
    region: state.kind !== 'history' && path.at(-2)?.kind === 'parallel',
    depth,
    x: 0,
    y: 0,
  };
  const words = [state.kind === 'history' ? state.key : '', state.description ?? ''].filter(Boolean).join('\n');
  const description = words === '' ? {} : { description: words };
  if (state.kind === 'history') {
    const size = { width: HISTORY, height: HISTORY, header: HISTORY };
    return { ...common, ...description, ...size, badges: [], rows: [], hidden: [] };
  }
  const isWide = state.states.length > 0;
  const { all, omitted } = rowsOf(state, sizing);
  const columns = isWide || depth === 0 ? Math.min(3, Math.ceil(all.length / TALL)) : 1;
  const lines = sizing.detail === 'full' ? wrapDescription(state.description) : [];
  const top = TITLE + 5 + lines.length * LINE_HEIGHT;
  const { rows, width, height } = stackRows(all, SIDE, top, columns);
  const badges = badgesOf(state, folded?.states, sizing);
  const badgesWidth = badges.reduce((sum, { width }) => sum + width + BADGE_GAP, common.folds ? FOLD_BUTTON : 0);
  const title = measure(shorten(state.key), 'title') + badgesWidth;
  const figures = sizing.hasFigures && depth > 0 ? figuresSize(isWide ? 'parent' : 'leaf') : { width: 0, height: 0 };
  const header = (rows.length + lines.length > 0 ? top + height + 6 : TITLE) + figures.height;
  return {
    ...common,
    ...description,
    ...(lines.length > 0 && { descriptionLines: lines }),
    badges,
    header,
    rows,
    hidden: [...(folded?.refs ?? []), ...omitted.map(({ transition }) => transition.ref)],
    width: Math.ceil(Math.max(title, width, figures.width, ...lines.map((line) => measure(line, 'plain'))) + 2 * SIDE),
    height: header,
  };
}

const figuresSize = (kind: 'leaf' | 'parent') => ({ width: FIGURES_WIDTH[kind], height: FIGURES_HEIGHT[kind] });

const shownPartOf = (routed: RoutedTransition, { detail }: SizingContext): RoutedTransition =>
  detail === 'full' ? routed : { ...routed, transition: { ...routed.transition, actionLabels: [] } };

function rowsOf(state: ChartState, sizing: SizingContext) {
  const { routes, detail } = sizing;
  const own = routes.rows.filter(({ source }) => source === state.id);
  const omitted = own.filter(({ transition }) =>
    detail === 'compact' ? transition.targets.length === 0 : detail !== 'full',
  );
  const all = [
    ...(detail === 'full' ? stateActionRows(state, sizing) : []),
    ...own.flatMap((each) => (omitted.includes(each) ? [] : transitionRow(shownPartOf(each, sizing), 'row', sizing))),
  ];
  return { all, omitted };
}

const LABEL_SIDE = 8;
const LABEL_TOP = 3;

/** An edge's label, positioned at the origin. */
export function edgeLabel({ members }: EdgeRoute, sizing: SizingContext): EdgeLabel | undefined {
  if (members.length === 0 || sizing.detail === 'outline') return undefined;
  const unstacked = members.map((each) => transitionRow(shownPartOf(each, sizing), 'label', sizing));
  const { rows, width, height } = stackRows(unstacked, LABEL_SIDE, LABEL_TOP);
  return { x: 0, y: 0, width: Math.ceil(width + 2 * LABEL_SIDE), height: height + 2 * LABEL_TOP, rows };
}
