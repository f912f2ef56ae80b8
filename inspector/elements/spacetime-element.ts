import { SynodError, type TraceRecord } from '@synod/protocol';
import { messageLegendOf } from '../src/model/spacetime/legend.ts';
import { cssColourOf } from '../src/model/spacetime/pen.ts';
import { type DiagramSettings, defaultSettings } from '../src/model/spacetime/settings.ts';
import type { DrawStats } from '../src/model/spacetime/spacetime.ts';
import { TraceStore } from '../src/model/store/trace-store.ts';
import { TraceLineError } from '../src/model/system/read.ts';
import { createElement } from '../widgets/dom.ts';
import {
  CanvasDiagram,
  type DiagramInput,
  type DiagramTooltip,
  tooltipPosition,
} from '../widgets/spacetime/diagram.ts';
import { causalityNotes, diagramLabel, omissionNotes } from '../widgets/spacetime/footer-notes.ts';
import { recordTooltipLines } from '../widgets/spacetime/record-lines.ts';
import { knownValueOrFirst, SynodElement } from './element.ts';
import { fetchTrace } from './fetch-trace.ts';
import type { SynodSpaceTimeElement } from './types.ts';

const KEYS = 'ArrowUp ArrowDown ArrowLeft ArrowRight Home End Enter + - 0 f n PageUp PageDown Escape';

const linesOf = (records: readonly TraceRecord[]): string[] => records.map((record) => JSON.stringify(record));

export class SpaceTimeElement extends SynodElement implements SynodSpaceTimeElement {
  static readonly observedAttributes = ['theme', 'src', 'by', 'axis', 'unit'];
  readonly #canvas = createElement('canvas');
  readonly #tip = createElement('div', { class: 'spacetime-tip', hidden: '', 'aria-hidden': 'true' });
  readonly #picture = createElement(
    'div',
    { class: 'spacetime-picture', role: 'application', tabindex: '0', 'aria-keyshortcuts': KEYS },
    this.#canvas,
    this.#tip,
  );
  readonly #foot = createElement('div', { class: 'spacetime-foot', part: 'legend' });
  readonly #announcement = createElement('p', { class: 'announcement', role: 'status', 'aria-live': 'polite' });
  readonly #diagram: CanvasDiagram;
  #records: readonly TraceRecord[] | undefined;
  #lines: readonly string[] | undefined;
  #trace = new TraceStore();
  /** The time unit declared by the file at `src`. */
  #unit: 'ms' | 'step' | undefined;
  #settings: DiagramSettings = defaultSettings;
  #selected: number | undefined;
  #selectedLane: string | undefined;
  #cursor: number | undefined;
  #closeUp: DiagramInput['closeUp'];
  /** Whether records are being added with `addRecords`. */
  #isGrowing = false;
  #isLoading = false;
  #isFetchDue = false;
  #fetching = new AbortController();

  constructor() {
    super();
    this.body.append(
      createElement(
        'section',
        { class: 'spacetime', 'aria-label': 'Space–time' },
        this.#picture,
        this.#foot,
        this.#announcement,
      ),
    );
    this.#diagram = new CanvasDiagram(this.#canvas, {
      input: () => this.#input(),
      seek: (count) => {
        this.cursor = count;
        this.dispatchEvent(new CustomEvent('seek', { detail: count }));
      },
      select: (index) => this.#select(index),
      selectLane: (name) => {
        this.#selectedLane = name;
        this.changed();
      },
      showTooltip: (tip) => this.#showTooltip(tip),
      announce: (words) => {
        this.#announcement.textContent = words;
      },
      onDrawn: (drawn) => this.#describe(drawn),
    });
    this.#picture.addEventListener('keydown', (event) => this.#diagram.press(event));
    // Let the wheel scroll the host page until the diagram has the focus.
    const passOn = (event: WheelEvent): void => {
      if (!this.#picture.matches(':focus') && !event.ctrlKey && !event.metaKey) event.stopPropagation();
    };
    this.#picture.addEventListener('wheel', passOn, { capture: true, passive: true });
  }

  get records(): readonly TraceRecord[] | undefined {
    return this.#records;
  }
  set records(records: readonly TraceRecord[] | undefined) {
    if (records !== undefined && records === this.#records) return;
    this.#begin();
    this.#records = records;
    this.#add(linesOf(records ?? []));
  }

  get lines(): readonly string[] | undefined {
    return this.#lines;
  }
  set lines(lines: readonly string[] | undefined) {
    if (lines !== undefined && lines === this.#lines) return;
    this.#begin();
    this.#lines = lines;
    this.#add(lines?.filter((line) => line !== '') ?? []);
  }

  get src(): string {
    return this.getAttribute('src') ?? '';
  }
  set src(src: string) {
    this.setAttribute('src', src);
  }

  get selected(): number | undefined {
    return this.#selected;
  }
  set selected(index: number | undefined) {
    this.#selected = index;
    this.changed();
  }

  get cursor(): number | undefined {
    return this.#cursor;
  }
  set cursor(count: number | undefined) {
    this.#cursor = count;
    this.changed();
  }

  get closeUp(): DiagramInput['closeUp'] {
    return this.#closeUp;
  }
  set closeUp(records: DiagramInput['closeUp']) {
    this.#closeUp = records;
    this.changed();
  }

  get unit(): 'ms' | 'step' {
    return knownValueOrFirst(this.getAttribute('unit'), ['ms', 'step']);
  }
  set unit(unit: 'ms' | 'step') {
    this.setAttribute('unit', unit);
  }

  get by(): DiagramSettings['by'] {
    return knownValueOrFirst(this.getAttribute('by'), ['node', 'actor']);
  }
  set by(by: DiagramSettings['by']) {
    this.setAttribute('by', by);
  }

  get axis(): DiagramSettings['axis'] {
    return knownValueOrFirst(this.getAttribute('axis'), ['time', 'busy', 'order']);
  }
  set axis(axis: DiagramSettings['axis']) {
    this.setAttribute('axis', axis);
  }

  addRecords(records: readonly TraceRecord[]): void {
    if (!this.#isGrowing) this.#diagram.spaceTime.isFollowing = true;
    this.#isGrowing = true;
    this.#add(linesOf(records));
  }

  override attributeChangedCallback(name: string, before: string | null, after: string | null): void {
    super.attributeChangedCallback(name, before, after);
    if (name === 'src' && before !== after) this.#isFetchDue = true;
  }

  protected override connected(ending: AbortSignal): void {
    const stop = this.#diagram.start();
    ending.addEventListener('abort', () => {
      stop();
      // Restart an interrupted download when the element is attached again.
      this.#isFetchDue ||= this.#isLoading;
      this.#fetching.abort();
    });
  }

  protected override update(): void {
    const { by, axis } = this;
    if (by !== this.#settings.by || axis !== this.#settings.axis) this.#settings = { ...this.#settings, by, axis };
    if (this.#isFetchDue) {
      this.#isFetchDue = false;
      void this.#fetch(this.src);
    }
    this.#diagram.request();
  }

  /** Clears the trace and the selection. */
  #begin(): void {
    this.#fetching.abort();
    this.#isFetchDue = false;
    this.#isLoading = false;
    this.#isGrowing = false;
    [this.#records, this.#lines] = [undefined, undefined];
    [this.#selected, this.#selectedLane, this.#cursor] = [undefined, undefined, undefined];
    this.#unit = this.#closeUp = undefined;
    this.#trace = new TraceStore();
    this.fail(undefined);
    this.changed();
  }

  #add(lines: readonly string[]): void {
    try {
      this.#trace.append(lines);
    } catch (error) {
      this.#refuse(error);
    }
    this.changed();
  }

  /** Shows the error that stopped the trace from loading. */
  #refuse(error: unknown): void {
    const isOfLine = error instanceof TraceLineError;
    const text = isOfLine ? `Record ${this.#trace.length + 1} ${error.message}.` : '';
    this.fail(isOfLine ? new SynodError(error.code, text, { cause: error }) : error, 'TRACE_INVALID');
  }

  async #fetch(src: string): Promise<void> {
    this.#begin();
    if (src === '') return;
    this.#fetching = new AbortController();
    const { signal } = this.#fetching;
    this.#isLoading = true;
    try {
      // Loaded on demand: pages that pass records directly do not need the file reader.
      const { streamRunFile } = await import('../widgets/read-run.ts');
      const file = await fetchTrace(src, signal);
      for await (const { head, lines } of streamRunFile(file)) {
        if (signal.aborted) return;
        this.#unit = head.unit;
        this.#trace.append(lines);
        this.changed();
      }
      this.dispatchEvent(new CustomEvent('load', { detail: null }));
    } catch (error) {
      if (!signal.aborted) this.#refuse(error);
    }
    if (signal.aborted) return;
    this.#isLoading = false;
    this.changed();
  }

  #input(): DiagramInput {
    const { length } = this.#trace;
    return {
      trace: this.#trace,
      unit: this.#unit ?? this.unit,
      settings: this.#settings,
      cursor: Math.min(this.#cursor ?? length, length),
      selected: this.#selected,
      selectedLane: this.#selectedLane,
      isRecording: !this.#isGrowing,
      isOver: !this.#isGrowing && !this.#isLoading,
      isPlaced: this.#cursor !== undefined,
      closeUp: this.#closeUp,
    };
  }

  #select(index: number | undefined): void {
    if (index === this.#selected) return;
    this.selected = index;
    const detail = index === undefined ? null : { index, record: this.#trace.record(index) };
    this.dispatchEvent(new CustomEvent('select', { detail }));
  }

  #showTooltip(tip: DiagramTooltip | undefined): void {
    this.#tip.hidden = tip === undefined;
    if (!tip) return;
    this.#tip.replaceChildren(...tip.lines.map((line) => createElement('p', {}, line)));
    const position = tooltipPosition(tip, this.#diagram.size);
    Object.assign(this.#tip.style, { left: '', right: '', top: '', bottom: '', ...position });
  }

  /** Updates the accessible label and the legend after drawing. */
  #describe(drawn: DrawStats): void {
    const { spaceTime } = this.#diagram;
    const index = this.#selected;
    const isKept = index !== undefined && index >= this.#trace.first && index < this.#trace.length;
    const label = diagramLabel(spaceTime, isKept ? recordTooltipLines(spaceTime, index) : []);
    if (label !== this.#picture.ariaLabel) this.#picture.ariaLabel = label;
    const notes = [...causalityNotes(spaceTime), ...omissionNotes(spaceTime, drawn)];
    const keys = messageLegendOf(spaceTime);
    const words = [...keys, ...notes].map((each) => each.words).join('\n');
    if (words !== this.#foot.dataset.words) {
      const legend = createElement('ul', { class: 'message-hues', 'aria-label': 'Message colours' });
      for (const { hue, words } of keys)
        legend.appendChild(createElement('li', {}, words)).style.setProperty('--hue', hue ? cssColourOf(hue) : null);
      this.#foot.replaceChildren(
        legend,
        ...notes.map(({ name, words }) => createElement('span', { class: name }, words)),
      );
    }
    this.#foot.dataset.words = words;
  }
}
