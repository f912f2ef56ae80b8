import type { ChartState } from '@synod/protocol/internal';
import type { ChartDetail, EdgeLabel, StateBadge, StateBox, TextRow } from './drawing.ts';
import type { FoldedContents } from './fold.ts';
import type { ChartRoutes, EdgeRoute } from './routes.ts';
import {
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
export function stateBox(state: ChartState, depth: number, region: boolean, sizing: SizingContext): StateBox {
  const { routes, detail, measure, shorten } = sizing;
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
  const { rows, width, height } = (isWide ? stackInColumns : stackRows)(rowsOf(state, sizing), SIDE, TITLE + 5);
  const badges = badgesOf(state, folded?.states, sizing);
  const badgesWidth = badges.reduce((sum, { width }) => sum + width + BADGE_GAP, 0);
  const title = measure(shorten(state.key), 'title') + badgesWidth;
  const figures = sizing.hasFigures && depth > 0 ? figuresSize(isWide, title) : { width: 0, height: 0 };
  const header = (rows.length > 0 ? TITLE + 5 + height + 6 : TITLE) + figures.height;
  const hidden = [...(folded?.refs ?? []), ...(detail !== 'full' ? hiddenRefs(state, routes, detail) : [])];
  return {
    ...common,
    ...description,
    badges,
    header,
    rows,
    hidden,
    width: Math.ceil(Math.max(title, width, figures.width) + 2 * SIDE),
    height: header,
  };
}

const figuresSize = (isParent: boolean, title: number) =>
  isParent
    ? { width: Math.max(FIGURES_WIDTH.parent, title + FIGURES_WIDTH.besideTitle), height: FIGURES_HEIGHT.parent }
    : { width: FIGURES_WIDTH.leaf, height: FIGURES_HEIGHT.leaf };

function rowsOf(state: ChartState, { routes, detail, ...lettering }: SizingContext): TextRow[] {
  const staying = routes.staying.get(state.id) ?? [];
  // A transition that leaves without an edge needs its row, or the state looks like a dead end.
  if (detail === 'compact')
    return staying
      .filter(({ target }) => target !== undefined)
      .map(({ transition, target }) => inlineTransitionRow({ ...transition, actions: [] }, target, lettering));
  if (detail !== 'full') return [];
  return [
    ...stateActionRows(state, lettering),
    ...staying.map(({ transition, target }) => inlineTransitionRow(transition, target, lettering)),
  ];
}

/** The transitions of a state that are not drawn at this level of detail. */
function hiddenRefs(state: ChartState, routes: ChartRoutes, detail: ChartDetail): string[] {
  const lines = routes.lines.filter((line) => line.from === state.id && (detail === 'names' || isSelfLoop(line)));
  const staying = routes.staying.get(state.id) ?? [];
  const rows = staying.filter(({ target }) => detail !== 'compact' || target === undefined);
  return [...rows, ...lines.flatMap((line) => line.members)].map(({ transition }) => transition.ref);
}

export const isSelfLoop = (line: EdgeRoute): boolean => line.from === line.to;

const LABEL_SIDE = 8;
const LABEL_TOP = 3;
const MAX_EVENTS = 3;

/** An edge's label, positioned at the origin. */
export function edgeLabel(line: EdgeRoute, { detail, ...lettering }: SizingContext): EdgeLabel | undefined {
  if (detail === 'outline' || detail === 'names') return undefined;
  const unstacked = detail === 'compact' ? compactRows(line, lettering) : fullRows(line, lettering);
  if (unstacked.length === 0) return undefined;
  const { rows, width, height } = stackRows(unstacked, LABEL_SIDE, LABEL_TOP);
  return { x: 0, y: 0, width: Math.ceil(width + 2 * LABEL_SIDE), height: height + 2 * LABEL_TOP, rows };
}

const fullRows = (line: EdgeRoute, lettering: ChartLettering): TextRow[] =>
  line.members.map(({ transition, target }) => edgeLabelRow(transition, target, lettering));

function compactRows(line: EdgeRoute, lettering: ChartLettering): TextRow[] {
  const transitions = line.members.map(({ transition }) => transition);
  const byEvent = new Map(transitions.map((transition) => [transition.kind + transition.event, transition]));
  const rows = [...byEvent].map(([key, transition]) => {
    const guards = transitions.filter(({ kind, event }) => kind + event === key).map(({ guard }) => guard);
    // List the guards only if every transition has one. Otherwise the arrow is taken whatever the guards return.
    return compactEdgeLabelRow(
      transition,
      guards.every((guard) => guard !== undefined) ? [...new Set(guards)] : [],
      lettering,
    );
  });
  if (rows.length <= MAX_EVENTS) return rows;
  const text = `+ ${rows.length - MAX_EVENTS + 1} more`;
  const more: TextRow = {
    kind: 'event',
    x: 0,
    y: 0,
    width: lettering.measure(text, 'plain'),
    height: LINE_HEIGHT,
    spans: [{ text, role: 'action', x: 0, y: 12.5 }],
  };
  return [...rows.slice(0, MAX_EVENTS - 1), more];
}
