import type { TraceStore } from '../store/trace-store.ts';
import { Causality } from './causality.ts';
import { NAMED_ROW } from './draw/event-names.ts';
import { type DrawStats, drawLayers } from './draw/layers.ts';
import { cursorY } from './draw/overlay.ts';
import { VALUES_HEIGHT } from './draw/values.ts';
import { type DiagramLane, EventIndex } from './event-index.ts';
import { initialFaultHistory } from './fault-scan.ts';
import { axisToY, createDrawContext, type DiagramSelection, type DrawContext, laneGeometry } from './frame.ts';
import { HitTester } from './hits.ts';
import { HueCache } from './hues.ts';
import { type VisibleLanes, visibleLanes } from './lanes.ts';
import type { DrawingSurface } from './pen.ts';
import { type AxisScale, IdleCompression, recordOrderScale, timeScale } from './scale.ts';
import { type DiagramSettings, defaultSettings } from './settings.ts';
import { FaultHistory } from './spans.ts';
import {
  fitViewport,
  panViewport,
  pixelToAxis,
  scrollToEnd,
  scrollToShow,
  VIEWPORT_MARGIN,
  type Viewport,
  zoomViewport,
} from './viewport.ts';

export type { DrawStats };

/** A scroll anchor: the time `ms` is drawn `px` pixels below the header. */
interface Anchor {
  readonly ms: number;
  readonly px: number;
}

/** The settings whose change needs a new index. */
const INDEXED = ['by', 'hidden', 'timers', 'start', 'end'] as const;

/** The number of messages in the initial viewport. */
const READABLE = 90;
/** The minimum time range of a live run's initial viewport, so that it does not scroll too fast. */
const LEAST_MS = 3_000;

/**
 * The space–time diagram of a trace: parallel lanes, with time running down.
 * It has no DOM dependency; the caller supplies the selection, the cursor and a `DrawingSurface`.
 */
export class SpaceTime {
  readonly trace: TraceStore;
  readonly unit: 'ms' | 'step';
  marks: EventIndex;
  shown: DiagramSelection = { cursor: 0, selected: undefined, focused: undefined, selectedLane: undefined };
  /** Whether the viewport follows the newest records. */
  isFollowing = false;
  /** Whether the trace is complete. */
  isOver = false;
  /** Whether the run grows so slowly that the initial viewport can keep fitting it. */
  isSlow = false;
  #settings: DiagramSettings;
  #view: Viewport = { from: 0, perPx: 1 };
  /** The viewport that shows the whole run. If it is still in use when the diagram is resized, it is recomputed. */
  #whole: Viewport | undefined;
  /** The result of the last `zoomTo`. It follows the diagram's height until the user moves the view. */
  #closeUp: { readonly view: Viewport; readonly records: readonly [number, number] } | undefined;
  /** Whether the viewport is still chosen automatically. */
  #isUntouched = true;
  /** The scroll position to restore after reindexing. */
  #anchor: Anchor | undefined;
  #size = { width: 600, height: 600, footer: 0 };
  #idle: IdleCompression | undefined;
  #scale: AxisScale;
  #hues: HueCache;
  #spans = new FaultHistory();
  /** The index of the next record to scan for faults. */
  #nextFault = 0;
  #causality: Causality | undefined;
  #hits = new HitTester();
  /** The cached lanes, and the inputs they were computed from. */
  #lanes: { marks: EventIndex; version: number; settings: DiagramSettings; choice: VisibleLanes } | undefined;

  constructor(
    trace: TraceStore,
    { unit = 'ms', settings = defaultSettings }: { unit?: 'ms' | 'step'; settings?: DiagramSettings } = {},
  ) {
    this.trace = trace;
    this.unit = unit;
    this.#settings = settings;
    this.marks = this.#begin();
    this.#hues = new HueCache(trace, this.marks.phases);
    this.#scale = timeScale(this.marks);
  }

  get settings(): DiagramSettings {
    return this.#settings;
  }

  get causality(): Causality | undefined {
    return this.#causality;
  }

  get lanes(): VisibleLanes {
    const { marks } = this;
    const settings = this.#settings;
    const known = this.#lanes;
    if (known?.marks === marks && known.version === marks.version && known.settings === settings) return known.choice;
    const choice = visibleLanes(marks, settings.hidesQuiet, settings.node);
    this.#lanes = { marks, version: marks.version, settings, choice };
    return choice;
  }

  /** Changes the settings. Keeps the scroll position unless the axis changes. */
  set(settings: DiagramSettings): void {
    const before = this.#settings;
    if (before.axis !== settings.axis || before.start !== settings.start) this.#isUntouched = true;
    else this.#anchor ??= this.#anchored();
    this.#settings = settings;
    if (INDEXED.some((key) => before[key] !== settings[key])) this.marks = this.#begin();
    this.#idle = undefined;
  }

  resize(width: number, height: number): void {
    const footer = this.shown.values?.length ? VALUES_HEIGHT : 0;
    const hasChanged = height !== this.#size.height || footer !== this.#size.footer;
    this.#size = { width, height, footer };
    if (hasChanged && this.#view === this.#whole) this.#showAll();
    else if (hasChanged && this.#closeUp?.view === this.#view) this.zoomTo(...this.#closeUp.records);
  }

  /** Processes new records until done or until `isLate` returns true. */
  grow(isLate?: () => boolean): void {
    this.marks.go(isLate);
    const { faults } = this.marks;
    for (let place = faults.placeOf(this.#nextFault); place < faults.length; place++) {
      const index = faults.at(place);
      this.#spans.add(this.trace.record(index), index, this.trace.at(index));
      this.#nextFault = index + 1;
    }
    this.#scale = this.#scaleOf();
    const { selected } = this.shown;
    const isKept = selected !== undefined && selected >= this.trace.first && selected < this.trace.length;
    if (!isKept) this.#causality = undefined;
    else if (this.#causality?.selected !== selected || this.#causality.marks !== this.marks)
      this.#causality = new Causality(this.marks, selected);
    if (this.#isUntouched) this.#chooseViewport();
    else if (this.#anchor && this.marks.isDone) this.#settle(this.#anchor);
    if (this.isFollowing) this.#view = scrollToEnd(this.#view, this.#scale, this.#high);
  }

  zoom(factor: number, px = this.#high / 2): void {
    this.#isUntouched = false;
    this.#view = zoomViewport(this.#view, factor, px, this.#scale, this.#high, this.#isTime);
  }

  pan(px: number): void {
    this.#isUntouched = false;
    this.isFollowing = false;
    this.#view = panViewport(this.#view, px, this.#scale, this.#high);
  }

  /** Zooms to show the whole run. */
  fit(): void {
    this.#isUntouched = false;
    this.isFollowing = false;
    this.#showAll();
  }

  /** Scrolls a record into view. */
  reveal(index: number): void {
    if (index < this.trace.first || index >= this.trace.length) return;
    // Keep the automatic viewport until indexing is done.
    if (this.marks.isDone) this.#isUntouched = false;
    const place = this.#scale.place(index);
    if (this.#view !== this.#whole || place > pixelToAxis(this.#view, this.#high))
      this.#view = scrollToShow(this.#view, place, this.#high);
  }

  /** Zooms to a range of records, with a small margin. */
  zoomTo(first: number, last: number): void {
    if (first < this.trace.first || last >= this.trace.length) return;
    const from = this.#scale.place(first);
    const to = this.#scale.place(last);
    if (to <= from) return;
    this.#isUntouched = false;
    this.isFollowing = false;
    this.#view = { from: from - 0.1 * (to - from), perPx: (1.3 * (to - from)) / this.#high };
    this.#closeUp = { view: this.#view, records: [first, last] };
  }

  /** Draws the diagram and records positions for hit testing. */
  draw(pen: DrawingSurface, size: { readonly width: number; readonly height: number } = this.#size): DrawStats {
    const frame = this.#frame(pen, size);
    this.#hits = frame.hits;
    return drawLayers(frame);
  }

  /** The record whose symbol or arrow is at a pixel position. */
  hit(x: number, y: number): number | undefined {
    return y < this.head ? undefined : this.#hits.at(x, y);
  }

  /** The lane nearest to an x coordinate. */
  laneAt(x: number): DiagramLane | undefined {
    const { lanes } = this.lanes;
    const { left, spacing } = laneGeometry(lanes, this.#size.width);
    return lanes[Math.round((x - left) / spacing)];
  }

  /** The height of the header with the lane names. */
  get head(): number {
    return laneGeometry(this.lanes.lanes, this.#size.width).head;
  }

  /** The y coordinate of the cursor line. */
  get cursorY(): number {
    return cursorY({ shown: this.shown, marks: this.marks, scale: this.#scale, y: axisToY(this.#view, this.head) });
  }

  /** The number of records above a y coordinate. */
  countAt(y: number): number {
    const place = pixelToAxis(this.#view, y - this.head);
    if (place >= this.#scale.end) return this.trace.length;
    return this.#settings.axis === 'order' ? this.#scale.keyOf(place) : this.trace.indexAt(this.#scale.moment(place));
  }

  get #high(): number {
    return Math.max(1, this.#size.height - this.#size.footer - this.head);
  }

  get #isTime(): boolean {
    return this.#settings.axis !== 'order' && this.unit === 'ms';
  }

  #begin(): EventIndex {
    const marks = new EventIndex(this.trace, this.#settings);
    this.#hues = new HueCache(this.trace, marks.phases);
    this.#spans = initialFaultHistory(this.trace);
    this.#nextFault = 0;
    return marks;
  }

  #scaleOf(): AxisScale {
    const { axis } = this.#settings;
    if (axis === 'order') return recordOrderScale(this.marks);
    if (axis === 'time') return timeScale(this.marks);
    // The idle threshold can be computed only after indexing is done.
    if (!this.#idle && !this.marks.isDone) return timeScale(this.marks);
    this.#idle ??= new IdleCompression(this.marks);
    this.#idle.grow(this.marks);
    return timeScale(this.marks, this.#idle);
  }

  #showAll(): void {
    this.#whole = fitViewport(this.#scale, this.#high, this.#isTime);
    this.#view = this.#whole;
  }

  /** Chooses the initial viewport: a readable number of messages up to the cursor. */
  #chooseViewport(): void {
    const { sends, all } = this.marks;
    const list = sends.length > 0 ? sends : all;
    if (list.length === 0) return;
    if (this.#settings.isApp && this.#settings.axis === 'order') return this.#showNamedRows();
    const place = Math.min(list.length - 1, list.placeOf(this.shown.cursor ?? this.trace.length));
    if (this.marks.isDone && (this.isOver || place >= READABLE)) this.#isUntouched = false;
    const canFit = this.isOver || this.isSlow;
    if (canFit && list.length <= READABLE) {
      this.#showAll();
      return;
    }
    const first = this.#scale.place(list.at(Math.max(0, place - READABLE)));
    const last = Math.max(first, this.#scale.place(list.at(place)));
    const available = Math.max(1, this.#high - 2 * VIEWPORT_MARGIN - 24);
    const least = !this.#isTime ? 1 / 40 : canFit ? 0.001 : LEAST_MS / available;
    const perPx = Math.max((last - first) / available, least);
    this.#view = { from: last - (available + VIEWPORT_MARGIN) * perPx, perPx };
  }

  /** Shows the records up to the cursor, in rows that are high enough for their names. */
  #showNamedRows(): void {
    const { all, isDone } = this.marks;
    this.#showAll();
    if (this.#view.perPx * NAMED_ROW <= 1) return;
    const last = Math.min(all.length - 1, all.placeOf(this.shown.cursor ?? this.trace.length));
    const from = Math.max(-VIEWPORT_MARGIN, last * NAMED_ROW - this.#high + VIEWPORT_MARGIN) / NAMED_ROW;
    this.#view = { from, perPx: 1 / NAMED_ROW };
    if (isDone && this.isOver) this.#isUntouched = false;
  }

  /** The point to keep fixed: the cursor if visible, otherwise the centre. */
  #anchored(): Anchor {
    const cursor = this.cursorY - this.head;
    const px = cursor >= 0 && cursor <= this.#high ? cursor : this.#high / 2;
    return { px, ms: this.#scale.moment(pixelToAxis(this.#view, px)) };
  }

  #settle({ ms, px }: Anchor): void {
    this.#anchor = undefined;
    const place = this.#scale.place(this.trace.indexAt(ms), ms);
    this.#view = { ...this.#view, from: place - px * this.#view.perPx };
  }

  #frame(pen: DrawingSurface, size: { readonly width: number; readonly height: number }): DrawContext {
    return createDrawContext({
      pen,
      ...size,
      lanes: this.lanes.lanes,
      marks: this.marks,
      scale: this.#scale,
      view: this.#view,
      unit: this.#settings.axis === 'order' ? 'record' : this.unit,
      traceUnit: this.unit,
      isApp: this.#settings.isApp,
      spans: this.#spans.all,
      causality: this.#causality,
      shown: this.shown,
      hueOf: this.#hues.state,
      inkOf: this.#hues.type,
    });
  }
}
