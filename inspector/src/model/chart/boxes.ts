import type { ChartState, TransitionRef } from '@synod/statechart/internal';
import type { ChartDetail, EdgeLabel, StateBadge, StateBox, TextRow } from './drawing.ts';
import type { FoldedContents } from './fold.ts';
import type { ChartRoutes, EdgeRoute } from './routes.ts';
import {
  columnCount,
  compactEdgeLabelRow,
  edgeLabelRow,
  inlineTransitionRow,
  LINE_HEIGHT,
  stackInColumns,
  stackRows,
  stateActionRows,
} from './rows.ts';
import type { ChartLettering } from './text.ts';

// Computes the sizes of state boxes and labels, before layout.

/** The inputs that determine a box's size. */
export interface SizingContext extends ChartLettering {
  readonly routes: ChartRoutes;
  readonly detail: ChartDetail;
  readonly folded?: ReadonlyMap<string, FoldedContents> | undefined;
  readonly hasFigures?: boolean;
  readonly listed?: ReadonlySet<TransitionRef>;
  readonly isTerse?: boolean | undefined;
  readonly isSealed?: boolean | undefined;
  readonly paneWidth?: number | undefined;
  readonly only?: readonly string[] | undefined;
}

/** The room for a state's figures: at the end of its header, and for a parent also beside its title. */
export const FIGURES_HEIGHT = { leaf: 44, parent: 22 };
const FIGURES_WIDTH = { leaf: 108, parent: 190, besideTitle: 110 };

const TITLE = 31;
const SIDE = 12;
const BADGE_GAP = 10;

const HISTORY = 28;

/** A state's badges: its kind, its tags and the number of folded states. */
function badgesOf(
  { kind, tags, output, states }: ChartState,
  folded: number | undefined,
  { detail, measure, shorten, only }: SizingContext,
): StateBadge[] {
  // A final state has a double border instead of a badge.
  const kinds = kind === 'parallel' ? [kind] : [];
  const facts = [...kinds, ...(output ? ['output'] : []), ...tags.map((tag) => shorten(tag, 16))];
  const count = folded === undefined ? [] : [folded === 1 ? '1 state' : `${folded} states`];
  const others = states.filter(({ id }) => only?.includes(id) === false).length;
  const texts = [...new Set([...count, ...(others > 0 ? [`+ ${others}`] : []), ...(detail !== 'full' ? [] : facts)])];
  return texts.map((text) => ({ text, width: Math.ceil(measure(text, 'plain') + 12) }));
}

/** The box of `state` without its children, at the origin. For a compound state, this is the header. */
export function stateBox(state: ChartState, depth: number, region: boolean, sizing: SizingContext): StateBox {
  const { detail, measure, shorten, paneWidth } = sizing;
  const folded = sizing.folded?.get(state.id);
  const common = {
    id: state.id,
    key: shorten(state.key),
    kind: state.kind,
    ...(state.history ? { history: state.history } : {}),
    ...(state.source ? { source: state.source } : {}),
    folds: depth > 0 && (state.states.length > 0 || folded !== undefined),
    ...(folded ? { folded: folded.states } : {}),
    region,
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
  const all = rowsOf(state, sizing);
  const { rows, width, height } = stackInColumns(all, SIDE, TITLE + 5, columnCount(all, isWide, paneWidth));
  const badges = badgesOf(state, folded?.states, sizing);
  const badgesWidth = badges.reduce((sum, { width }) => sum + width + BADGE_GAP, 0);
  // The title above a leaf's figures is centred, so it needs the room of the badges on both sides.
  const title = measure(shorten(state.key), 'title') + badgesWidth * (sizing.hasFigures && !isWide ? 2 : 1);
  const figures = sizing.hasFigures && depth > 0 ? figuresSize(isWide, title) : { width: 0, height: 0 };
  const header = (rows.length > 0 ? TITLE + 5 + height + 6 : TITLE) + figures.height;
  const undrawn = [...(folded?.refs ?? []), ...(detail !== 'full' ? withoutEdge(state, sizing) : []).map(refOf)];
  const hidden = undrawn.filter((ref) => !rows.some((row) => row.ref === ref));
  return {
    ...common,
    ...description,
    badges,
    header,
    rows,
    hidden,
    width: Math.ceil(Math.max(title, width, figures.width) + 2 * SIDE),
    height: header,
    // A pane names its machine, so the root needs no title.
    ...(paneWidth &&
      depth === 0 &&
      isWide &&
      rows.length + badges.length === 0 && { key: '', header: state.kind === 'parallel' ? 10 : 0 }),
  };
}

const figuresSize = (isParent: boolean, title: number) =>
  isParent
    ? { width: Math.max(FIGURES_WIDTH.parent, title + FIGURES_WIDTH.besideTitle), height: FIGURES_HEIGHT.parent }
    : { width: FIGURES_WIDTH.leaf, height: FIGURES_HEIGHT.leaf };

type Member = EdgeRoute['members'][number];

const refOf = ({ transition }: Member): TransitionRef => transition.ref;

/** The width at which a row without actions wraps in a pane. */
const NARROW_ROW = 200;
/** A state in a pane says so if it omits this many handlers. */
const MANY_ROWS = 5;

function rowsOf(state: ChartState, sizing: SizingContext): TextRow[] {
  const { routes, detail, listed, isTerse, paneWidth } = sizing;
  if (detail === 'full')
    return [
      ...stateActionRows(state, sizing),
      ...(routes.staying.get(state.id) ?? []).map(({ transition, target }) =>
        inlineTransitionRow(transition, target, sizing),
      ),
    ];
  const lettering = paneWidth ? { ...sizing, shorten: (name: string) => sizing.shorten(name, 32) } : sizing;
  // A transition that leaves without an edge needs its row, or the state looks like a dead end.
  const rows = withoutEdge(state, sizing)
    .filter((member) => listed?.has(refOf(member)) || (detail === 'compact' && !isTerse && member.target !== undefined))
    .map(({ transition, target }) =>
      inlineTransitionRow({ ...transition, actions: [] }, target, lettering, paneWidth && NARROW_ROW),
    );
  const omitted = (routes.staying.get(state.id) ?? []).filter(
    (member) => member.target === undefined && !listed?.has(refOf(member)),
  ).length;
  const isCounted = paneWidth && !sizing.hasFigures && omitted >= MANY_ROWS;
  return isCounted ? [...rows, noteRow(`+ ${omitted} handlers`, sizing)] : rows;
}

/** The transitions of a state that get no arrow when the chart has less than full detail. */
const withoutEdge = ({ id }: ChartState, { routes }: SizingContext): Member[] => [
  ...(routes.staying.get(id) ?? []),
  ...routes.lines.filter((line) => line.from === id && isSelfLoop(line)).flatMap(({ members }) => members),
];

export const isSelfLoop = (line: EdgeRoute): boolean => line.from === line.to;

const LABEL_SIDE = 8;
const LABEL_TOP = 3;
const MAX_EVENTS = 3;

/** An edge's label, positioned at the origin. */
export function edgeLabel(line: EdgeRoute, sizing: SizingContext): EdgeLabel | undefined {
  const unstacked = sizing.detail === 'full' ? fullRows(line, sizing) : compactRows(line, sizing);
  if (unstacked.length === 0) return undefined;
  const { rows, width, height } = stackRows(unstacked, LABEL_SIDE, LABEL_TOP);
  return { x: 0, y: 0, width: Math.ceil(width + 2 * LABEL_SIDE), height: height + 2 * LABEL_TOP, rows };
}

const fullRows = (line: EdgeRoute, lettering: ChartLettering): TextRow[] =>
  line.members.map(({ transition, target }) => edgeLabelRow(transition, target, lettering));

function compactRows(line: EdgeRoute, { detail, listed, isTerse, ...lettering }: SizingContext): TextRow[] {
  const isListed = (member: Member) => listed?.has(refOf(member));
  const members = detail === 'compact' ? line.members : line.members.filter(isListed);
  // An edge that ends at a border names the state inside.
  if (lettering.isSealed && members.some(({ target }) => target !== undefined))
    return members.map(({ transition, target }) => edgeLabelRow({ ...transition, actions: [] }, target, lettering));
  const transitions = members.map(({ transition }) => transition);
  const byEvent = new Map(transitions.map((transition) => [transition.kind + transition.event, transition]));
  const rows = [...byEvent].map(([key, transition]) => {
    const guards = transitions.filter(({ kind, event }) => kind + event === key).map(({ guard }) => guard);
    // List the guards only if every transition has one. Otherwise the arrow is taken whatever the guards return.
    return compactEdgeLabelRow(
      transition,
      guards.every((guard) => guard !== undefined) ? [...new Set(guards)] : [],
      lettering,
      isTerse && !members.some(isListed),
    );
  });
  if (rows.length <= MAX_EVENTS || members.some(isListed)) return rows;
  return [...rows.slice(0, MAX_EVENTS - 1), noteRow(`+ ${rows.length - MAX_EVENTS + 1} more`, lettering)];
}

const noteRow = (text: string, { measure }: ChartLettering): TextRow => ({
  kind: 'event',
  x: 0,
  y: 0,
  width: measure(text, 'plain'),
  height: LINE_HEIGHT,
  spans: [{ text, role: 'action', x: 0, y: 12.5 }],
});
