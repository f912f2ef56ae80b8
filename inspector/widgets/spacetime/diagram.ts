import type { DiagramSelection } from '../../src/model/spacetime/frame.ts';
import { spacetimeSvg } from '../../src/model/spacetime/picture.ts';
import type { DiagramSettings } from '../../src/model/spacetime/settings.ts';
import { type DrawStats, SpaceTime } from '../../src/model/spacetime/spacetime.ts';
import type { TraceStore } from '../../src/model/store/trace-store.ts';
import { listenForGestures } from './gestures.ts';
import { endOfLane, keyCommandOf, navigationStart, nearestInNextLane, nextInLane } from './keys.ts';
import { drawOnCanvas, paletteOf } from './pictures.ts';
import { recordTooltipLines } from './record-lines.ts';

/** Time spent indexing records before each redraw. */
const BUSY_MS = 8;

export interface DiagramTooltip {
  readonly x: number;
  readonly y: number;
  readonly lines: readonly string[];
}

/** The inputs of a diagram. */
export interface DiagramInput
  extends Pick<DiagramSelection, 'highlighted' | 'deciding' | 'values' | 'isPresented' | 'timeOrigin'> {
  readonly trace: TraceStore;
  readonly unit: 'ms' | 'step';
  readonly settings: DiagramSettings;
  readonly cursor: number;
  readonly selected: number | undefined;
  /** The selected node or actor. */
  readonly selectedLane: string | undefined;
  /** Whether the run is a recording. A live run starts in follow mode. */
  readonly isRecording: boolean;
  /** Whether all records have arrived. */
  readonly isOver: boolean;
  /** Whether the run is played in slow motion. The diagram then opens fitted to it. */
  readonly isSlow?: boolean;
  /** Whether the diagram scrolls to keep the cursor in view. */
  readonly isPlaced: boolean;
  /** A range of records to zoom to. Each new array is applied once. */
  readonly closeUp?: readonly [first: number, last: number] | undefined;
}

/** The host of a diagram, which supplies its inputs and handles user actions. */
export interface DiagramHost {
  /** Called before each redraw. */
  input(): DiagramInput;
  /** Moves the cursor after `count` records. */
  seek(count: number): void;
  select(index: number | undefined): void;
  /** Selects a node or actor by name. */
  selectLane(name: string | undefined): void;
  /** Shows or hides the tooltip. */
  showTooltip(tip: DiagramTooltip | undefined): void;
  /** Announces text to screen readers. */
  announce(words: string): void;
  /** Called after each redraw. */
  onDrawn(drawn: DrawStats): void;
}

/** An interactive space–time diagram on a canvas. Handles pointers, keys and redraws, independently of the page. */
export class CanvasDiagram {
  readonly size = { width: 0, height: 0 };
  spaceTime: SpaceTime;
  readonly #canvas: HTMLCanvasElement;
  readonly #host: DiagramHost;
  #scheduled = 0;
  /** The inputs of the last redraw at which indexing was complete. */
  #before: DiagramInput | undefined;

  constructor(canvas: HTMLCanvasElement, host: DiagramHost) {
    this.#canvas = canvas;
    this.#host = host;
    this.spaceTime = begin(host.input());
  }

  /** Starts listening for input and resizes. Returns a function that stops it. */
  start(): () => void {
    const stops = [
      listenForGestures(this.#canvas, () => this.spaceTime, {
        changed: () => this.request(),
        seek: (y) => this.#host.seek(this.spaceTime.countAt(y)),
        click: (x, y) => this.#click(x, y),
        hover: (x, y) => this.#hover(x, y),
        leave: () => this.#host.showTooltip(undefined),
      }),
      watchSize(this.#canvas, (width, height) => {
        Object.assign(this.size, { width, height });
        this.request();
      }),
      () => cancelAnimationFrame(this.#scheduled),
    ];
    return () => {
      for (const stop of stops) stop();
    };
  }

  /** The visible part of the diagram as a self-contained SVG. */
  svg(): string {
    return spacetimeSvg(this.spaceTime, paletteOf(this.#canvas), this.size);
  }

  /** Schedules a redraw for the next animation frame. */
  request(): void {
    if (this.#scheduled === 0) this.#scheduled = requestAnimationFrame(() => this.#draw());
  }

  move(change: (spaceTime: SpaceTime) => void): void {
    change(this.spaceTime);
    this.request();
  }

  follow(): void {
    this.move((spaceTime) => {
      spaceTime.isFollowing = !spaceTime.isFollowing;
    });
  }

  press(event: KeyboardEvent): void {
    const ask = keyCommandOf(event);
    if (!ask) return;
    event.preventDefault();
    event.stopPropagation();
    const { spaceTime } = this;
    const at = navigationStart(spaceTime);
    switch (ask.do) {
      case 'zoom':
        return this.move(() => spaceTime.zoom(ask.factor));
      case 'pan':
        return this.move(() => spaceTime.pan(ask.pages * this.size.height));
      case 'fit':
        return this.move(() => spaceTime.fit());
      case 'follow':
        return this.follow();
      case 'leave':
        this.#host.select(undefined);
        return this.#focus(undefined);
      case 'node':
        return at === undefined ? undefined : this.#host.selectLane(this.#laneOf(at));
      case 'select':
        return at === undefined ? undefined : this.#select(at);
      default: {
        if (at === undefined) return;
        // The first key press shows the focus ring without moving it.
        if (spaceTime.shown.focused === undefined && ask.do !== 'edge') return this.#focus(at);
        const step =
          ask.do === 'walk'
            ? nextInLane(spaceTime, at, ask.by)
            : ask.do === 'lane'
              ? nearestInNextLane(spaceTime, at, ask.by)
              : endOfLane(spaceTime, at, ask.last);
        if (step !== undefined) this.#focus(step);
      }
    }
  }

  #draw(): void {
    this.#scheduled = 0;
    if (this.size.width === 0) return;
    const input = this.#host.input();
    if (this.spaceTime.trace !== input.trace) this.spaceTime = begin(input);
    const { spaceTime } = this;
    const { settings, isOver, cursor, selected, selectedLane, highlighted, deciding, values, isPresented } = input;
    if (spaceTime.settings !== settings) spaceTime.set(settings);
    spaceTime.isOver = isOver;
    spaceTime.isSlow = input.isSlow ?? false;
    spaceTime.shown = {
      cursor,
      selected,
      focused: spaceTime.shown.focused,
      selectedLane,
      highlighted,
      deciding,
      values,
      isPresented,
      timeOrigin: input.timeOrigin,
    };
    spaceTime.resize(this.size.width, this.size.height);
    const until = performance.now() + BUSY_MS;
    spaceTime.grow(() => performance.now() > until);
    this.#keepInView(input);
    if (input.closeUp && input.closeUp !== this.#before?.closeUp) spaceTime.zoomTo(...input.closeUp);
    const drawn = drawOnCanvas(this.#canvas, spaceTime, this.size);
    if (drawn) this.#host.onDrawn(drawn);
    if (spaceTime.marks.isDone) this.#before = input;
    else this.request();
  }

  /**
   * Scrolls to the cursor when it moves. In a live run, selecting a record turns follow mode off, and moving the
   * cursor to the end turns it back on.
   */
  #keepInView({ cursor, selected, isPlaced, isRecording }: DiagramInput): void {
    const { spaceTime } = this;
    const before = this.#before;
    if (before?.isPlaced && !isPlaced && !isRecording) spaceTime.isFollowing = true;
    const isMoved = isPlaced && before !== undefined && before.cursor !== cursor;
    const isChosen = !isPlaced && !isRecording && selected !== undefined && selected !== before?.selected;
    if (!isMoved && !isChosen) return;
    spaceTime.isFollowing = false;
    spaceTime.reveal(isMoved ? cursor - 1 : (selected as number));
  }

  #select(index: number): void {
    this.#focus(undefined);
    const isSelected = this.#host.input().selected === index;
    this.#host.select(isSelected ? undefined : index);
    this.#host.announce(isSelected ? 'Nothing is selected.' : `Selected: ${this.#words(index)}`);
  }

  #focus(index: number | undefined): void {
    const { spaceTime } = this;
    spaceTime.shown = { ...spaceTime.shown, focused: index };
    if (index !== undefined) {
      spaceTime.isFollowing = false;
      spaceTime.reveal(index);
      this.#host.announce(this.#words(index));
    }
    this.request();
  }

  #words(index: number): string {
    return recordTooltipLines(this.spaceTime, index).join(', ');
  }

  #laneOf(index: number): string | undefined {
    const { marks } = this.spaceTime;
    return marks.lanes.get(marks.laneOf(index))?.name;
  }

  #click(x: number, y: number): void {
    const { spaceTime } = this;
    const lane = y < spaceTime.head ? spaceTime.laneAt(x) : undefined;
    if (lane) return this.#host.selectLane(this.#host.input().selectedLane === lane.name ? undefined : lane.name);
    const index = spaceTime.hit(x, y);
    if (index !== undefined) this.#select(index);
    else this.#host.select(undefined);
  }

  #hover(x: number, y: number): void {
    const { spaceTime } = this;
    const lane = y < spaceTime.head ? spaceTime.laneAt(x) : undefined;
    const index = lane ? undefined : spaceTime.hit(x, y);
    const lines = lane
      ? [lane.name, `${lane.marks.length.toLocaleString('en')} events, ${lane.losses.length.toLocaleString('en')} lost`]
      : index !== undefined && index >= spaceTime.trace.first
        ? recordTooltipLines(spaceTime, index)
        : undefined;
    this.#host.showTooltip(lines && { x, y, lines });
  }
}

/** Positions a tooltip on the side of the pointer that has more space. */
export const tooltipPosition = (
  { x, y }: DiagramTooltip,
  { width, height }: { readonly width: number; readonly height: number },
) => ({
  ...(x > width / 2 ? { right: `${width - x + 12}px` } : { left: `${x + 12}px` }),
  ...(y > height / 2 ? { bottom: `${height - y + 10}px` } : { top: `${y + 10}px` }),
});

function begin({ trace, unit, settings, isRecording, isPlaced }: DiagramInput): SpaceTime {
  const spaceTime = new SpaceTime(trace, { unit, settings });
  spaceTime.isFollowing = !isRecording && !isPlaced;
  return spaceTime;
}

function watchSize(element: HTMLElement, changed: (width: number, height: number) => void): () => void {
  const observer = new ResizeObserver(() => changed(element.clientWidth, element.clientHeight));
  observer.observe(element);
  return () => observer.disconnect();
}
