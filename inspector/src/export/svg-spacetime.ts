import { assert, SynodError, type TraceRecord } from '@synod/protocol';
import { checkOptions } from '@synod/statechart/internal';
import type { EventIndex } from '../model/spacetime/event-index.ts';
import { laneGeometry } from '../model/spacetime/frame.ts';
import type { Palette } from '../model/spacetime/pen.ts';
import { spacetimeSvg } from '../model/spacetime/picture.ts';
import { type DiagramSettings, defaultSettings } from '../model/spacetime/settings.ts';
import { SpaceTime } from '../model/spacetime/spacetime.ts';
import { VIEWPORT_MARGIN } from '../model/spacetime/viewport.ts';
import { TraceStore } from '../model/store/trace-store.ts';
import { type Theme, themeValues } from '../model/theme.ts';

export interface SvgSpacetimeOptions {
  readonly theme: Theme;
  /** The style sheet with the theme colours, from `chartStyles()` of `synod/inspector/chart`. */
  readonly css: string;
  /** A lane for each node (default), or one for each actor. */
  readonly by?: DiagramSettings['by'];
  /** The vertical axis: event order (default), time with idle periods shortened, or real time. */
  readonly axis?: DiagramSettings['axis'];
  /** The unit of the records' times. Default: `ms`. Counterexamples use `step`. */
  readonly unit?: 'ms' | 'step';
  /** Maximum number of events. Default: 1,000, which is about three metres on paper. */
  readonly events?: number;
}

const MOST = 1_000;
/** Sizes in pixels. `EACH` is the height per event. The others limit the lane width and the image size. */
const EACH = 9;
const LANE = { wide: 150, narrow: 26 } as const;
const WIDEST = 1_600;
const LEAST = { width: 480, height: 240 } as const;
/** The width of the axis and the margin. */
const BESIDE = 80;
/** The number of records read between checks of the event limit. */
const STRIDE = 500;

/**
 * Exports a trace as a self-contained SVG space–time diagram, tall enough to show every event.
 * @throws SynodError `EXPORT_TOO_LONG`, with the number of records that fit.
 */
export function svgSpacetime(records: Iterable<TraceRecord>, options: SvgSpacetimeOptions): string {
  checkOptions('svgSpacetime', options, 'axis by css events theme unit');
  const { by = 'node', axis = 'order', unit = 'ms', theme, css, events = MOST } = options;
  const spaceTime = new SpaceTime(new TraceStore(), { unit, settings: { ...defaultSettings, by, axis } });
  spaceTime.shown = { ...spaceTime.shown, cursor: undefined };
  spaceTime.isOver = true;
  for (const lines of inStrides(records)) {
    spaceTime.trace.append(lines);
    spaceTime.marks.go();
    refuseLong(spaceTime.marks, events);
  }
  const size = sizeOf(spaceTime);
  spaceTime.resize(size.width, size.height);
  spaceTime.grow();
  spaceTime.fit();
  return spacetimeSvg(spaceTime, paletteOf(css, theme), size, true);
}

function* inStrides(records: Iterable<TraceRecord>): Generator<string[]> {
  let lines: string[] = [];
  for (const record of records) {
    if (lines.push(JSON.stringify(record)) < STRIDE) continue;
    yield lines;
    lines = [];
  }
  yield lines;
}

function refuseLong({ all }: EventIndex, most: number): void {
  if (all.length <= most) return;
  const fits = all.at(most);
  throw new SynodError(
    'EXPORT_TOO_LONG',
    `The diagram would have more than ${most} events. Only the first ${fits} records fit. Select fewer records by range, actor or node.`,
    { details: { events: most, fits } },
  );
}

function sizeOf({ lanes: { lanes }, marks }: SpaceTime): { readonly width: number; readonly height: number } {
  const each = Math.max(LANE.narrow, Math.min(LANE.wide, (WIDEST - BESIDE) / Math.max(1, lanes.length)));
  const width = Math.max(LEAST.width, Math.ceil(BESIDE + each * lanes.length));
  const height = laneGeometry(lanes, width).head + 2 * VIEWPORT_MARGIN + EACH * marks.all.length;
  return { width, height: Math.max(LEAST.height, Math.ceil(height)) };
}

function paletteOf(css: string, theme: Theme): Palette {
  const values = themeValues(css, theme);
  return (ink) => {
    const colour = ink.startsWith('#') ? ink : values.get(`--${ink}`);
    assert(colour !== undefined, `the style sheet has no colour "${ink}"`);
    return colour;
  };
}
