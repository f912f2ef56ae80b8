import type { DescribedFact } from '../system/verdicts.ts';
import type { TimeUnit } from '../time-text.ts';
import type { Causality } from './causality.ts';
import type { DiagramLane, EventIndex } from './event-index.ts';
import { HitTester } from './hits.ts';
import { LabelPlacer } from './labels.ts';
import type { ColourName, DrawingSurface } from './pen.ts';
import type { AxisScale } from './scale.ts';
import type { FaultSpan } from './spans.ts';
import { axisToPixel, pixelToAxis, type Viewport } from './viewport.ts';

/** The width of the axis, in pixels. */
export const AXIS_WIDTH = 66;
/** The right margin, in pixels. */
const EDGE = 14;
/** The base lane spacing needed for horizontal names. */
const WIDE = 30;

/** The cursor, selection and highlights of a diagram. */
export interface DiagramSelection {
  /** The number of records before the cursor; undefined for no cursor. */
  readonly cursor: number | undefined;
  /** The index of the selected record. */
  readonly selected: number | undefined;
  /** The index of the record with the keyboard focus. */
  readonly focused: number | undefined;
  /** The name of the selected lane. */
  readonly selectedLane: string | undefined;
  /** The records that explain a violation. They get a ring and are never dimmed. */
  readonly highlighted?: readonly number[] | undefined;
  /** The record of the step that decided a violation. */
  readonly deciding?: number | undefined;
  /** The values of a violation. Each appears on the lane of its actor, at its record. */
  readonly values?: readonly DescribedFact[] | undefined;
  /** The time that is labelled 0:00. */
  readonly timeOrigin?: number | undefined;
  /** Presentation mode: text is large, and events after the cursor are hidden. */
  readonly isPresented?: boolean | undefined;
}

/** The context for drawing one frame of a diagram. */
export interface DrawContext {
  readonly pen: DrawingSurface;
  readonly width: number;
  readonly height: number;
  /** The height of the header with the lane names. */
  readonly head: number;
  readonly marks: EventIndex;
  readonly scale: AxisScale;
  readonly view: Viewport;
  /** The unit of the axis. `traceUnit` is the unit of the records' times. */
  readonly unit: TimeUnit;
  readonly traceUnit: 'ms' | 'step';
  readonly isApp?: boolean | undefined;
  readonly lanes: readonly DiagramLane[];
  readonly spacing: number;
  readonly spans: readonly FaultSpan[];
  readonly causality: Causality | undefined;
  readonly shown: DiagramSelection;
  readonly hits: HitTester;
  readonly labels: LabelPlacer;
  /** The font size of state and message labels, in pixels. */
  readonly font: number;
  /** The x coordinate of a lane; undefined if it is hidden. */
  readonly xOf: (key: number) => number | undefined;
  /** The y coordinate of a record. Pass its time `at` if it may have been evicted. */
  readonly yOf: (index: number, at?: number) => number;
  readonly y: (place: number) => number;
  /** The colour of an actor's state. Both are given as string ids. */
  readonly hueOf: (actor: number, state: number) => ColourName;
  readonly inkOf: (type: number) => ColourName;
  /** The actor that represents a node. Both are string ids. */
  readonly mainActor: (node: number) => number | undefined;
}

export interface LaneGeometry {
  readonly head: number;
  readonly spacing: number;
  readonly left: number;
}

/** The lane titles. Addresses omit the node if all lanes share it. */
export function laneTitles(lanes: readonly DiagramLane[]): readonly string[] {
  const isLone = lanes.every(({ node }) => node === lanes[0]?.node);
  return lanes.map(({ name, node }) => (isLone && name.endsWith(`@${node}`) ? name.slice(0, -node.length - 1) : name));
}

/** Computes the lane positions and header height for a diagram's width. */
export function laneGeometry(lanes: readonly DiagramLane[], width: number): LaneGeometry {
  const available = Math.max(40, width - AXIS_WIDTH - EDGE);
  const count = Math.max(1, lanes.length);
  const lengths = laneTitles(lanes).map(({ length }) => length);
  const longest = Math.max(2, ...lengths);
  const isFlat = available / count >= Math.min(WIDE + 4 * longest, 8 * longest);
  // A slanted name reaches to the right of its lane.
  const overhang = isFlat ? 0 : Math.min(74, 4.6 * (lengths.at(-1) ?? 0)) - EDGE - available / count / 2;
  const spacing = Math.max(40, available - Math.max(0, overhang)) / count;
  return { head: isFlat ? 30 : Math.min(108, 24 + 5 * longest), spacing, left: AXIS_WIDTH + spacing / 2 };
}

/** The axis positions at the top and bottom of the visible area. */
export const visibleAxisRange = ({ view, height, head }: DrawContext): readonly [from: number, to: number] => [
  view.from,
  pixelToAxis(view, height - head),
];

export const axisToY = (view: Viewport, head: number) => (place: number) => head + axisToPixel(view, place);

/** The inputs from which the rest of the drawing context is derived. */
type Parts = Omit<DrawContext, 'head' | 'spacing' | 'hits' | 'labels' | 'font' | 'xOf' | 'yOf' | 'y' | 'mainActor'>;

export function createDrawContext(parts: Parts): DrawContext {
  const { lanes, width, view, scale, marks } = parts;
  const { head, spacing, left } = laneGeometry(lanes, width);
  const places = new Map(lanes.map(({ key }, at) => [key, left + at * spacing]));
  const y = axisToY(view, head);
  return {
    ...parts,
    head,
    spacing,
    y,
    hits: new HitTester(),
    labels: new LabelPlacer(),
    font: parts.shown.isPresented ? 17 : 11,
    xOf: (key) => places.get(key),
    yOf: (index, at) => y(scale.place(index, at)),
    mainActor: (node) => marks.phases.actorsOn(node)[0],
  };
}
