import type { Chart, SynodError, TraceRecord } from '@synod/protocol';
import type { GuardOutcome, TransitionRef } from '@synod/statechart/internal';
import type { AnyActorRef, AnyStateMachine, StateValue } from 'xstate';

/** `auto` follows the operating system's setting. */
export type ElementTheme = 'light' | 'dark' | 'auto';

/** How often transitions were taken, by their names in the chart. */
export type TransitionCounts = Readonly<Record<TransitionRef, number>>;

/** Running timers, keyed by XState's timer id (`xstate.after.patience.door.open`). */
export type ChartTimers = Readonly<
  Record<
    string,
    {
      /** When the timer was set, in milliseconds since 1970. */
      readonly setAt: number;
      readonly delayMs: number;
    }
  >
>;

/**
 * `<synod-chart>`: a static or live statechart. It draws the first of `actor`, `chart` and `machine` that is set. If
 * drawing fails, it fires `error`, a `CustomEvent<SynodError>` with the code `CHART_INVALID` or `CHART_LAYOUT_FAILED`.
 */
export interface SynodChartElement extends HTMLElement {
  /** A chart as data, from `chartOf(machine)` or from a trace. */
  chart: Chart | undefined;
  /** An XState v5 machine. */
  machine: AnyStateMachine | undefined;
  /**
   * A running XState v5 actor.
   * While attached, the element shows its states, latest transitions, guard results and timers.
   * The element uses `actor.system.inspect` and does not subscribe. It evaluates guards again after each step, as
   * `snapshot.can` does.
   */
  actor: AnyActorRef | undefined;
  /** The XState state value to highlight. Set automatically with `actor`. */
  value: StateValue | undefined;
  /** Transitions to highlight briefly, on each assignment. */
  taken: readonly TransitionRef[];
  /** Colours transitions by how often they were taken. */
  counts: TransitionCounts | undefined;
  /**
   * Guard results of the last step, as in a trace's `transition` records. False guards are struck through. Set
   * automatically with `actor`.
   */
  guards: readonly GuardOutcome[];
  /** Running timers, each shown as a countdown ring beside its transition. Set automatically with `actor`. */
  timers: ChartTimers | undefined;
  /** The colour theme. Also an attribute. Default: `auto`. */
  theme: ElementTheme;
  /**
   * Also an attribute. `compact` omits actions. `overview` shows the outline, with a switch to the details.
   * Default: `full`.
   */
  detail: 'full' | 'compact' | 'overview';
  /** Also an attribute. The label for screen readers. Default: `Statechart of ` and the machine's id. */
  label: string;
  /**
   * Also an attribute, `elk-worker-url`. The same-origin URL of this package's `elk-worker.min.js`, to run layouts in a
   * worker. By default they run on the main thread, which takes a few hundred milliseconds for twenty states.
   */
  elkWorkerUrl: string;
}

/** A selected trace record and its index. */
export interface Selection {
  readonly index: number;
  readonly record: TraceRecord;
}

/**
 * `<synod-spacetime>`: a run as parallel lanes, with time running down and messages as arrows. It needs a height. Style
 * its legend with `::part(legend)`.
 *
 * Events:
 * - `select` (`CustomEvent<Selection | null>`): the user selected a record or cleared the selection.
 * - `seek` (`CustomEvent<number>`): the user dragged the `cursor`.
 * - `load`: all of `src` has been read.
 * - `error` (`CustomEvent<SynodError>`): `TRACE_INVALID`, `TRACE_VERSION`, `TRACE_UNREACHABLE`, `FILE_UNKNOWN`,
 * `FILE_UNREADABLE`, `FILE_TOO_LARGE`, `REPLAY_INVALID` or `COUNTEREXAMPLE_INVALID`.
 */
export interface SynodSpaceTimeElement extends HTMLElement {
  /** The records to show. The most recent assignment to `records`, `lines` or `src` wins. */
  records: readonly TraceRecord[] | undefined;
  /** The lines of a trace file. */
  lines: readonly string[] | undefined;
  /** Also an attribute. The URL of a trace, replay file or counterexample, loaded with `fetch`. */
  src: string;
  /** Appends records. The diagram scrolls to them while follow mode is on (key `f`). */
  addRecords(records: readonly TraceRecord[]): void;
  /** The index of the selected record. Setting it fires no event. */
  selected: number | undefined;
  /**
   * The number of records before the cursor line, which the diagram keeps in view. Set it after the records.
   * Default: all records.
   */
  cursor: number | undefined;
  /** Zooms to this range of record indexes on each assignment. Set it after the records. */
  closeUp: readonly [first: number, last: number] | undefined;
  /**
   * Also an attribute. The unit of `at` in `records` and `lines`; `step` for a model checker run. Set it together with
   * them. Default: `ms`.
   */
  unit: 'ms' | 'step';
  /** Also an attribute. Whether each node or each actor gets a lane. Default: `node`. */
  by: 'node' | 'actor';
  /**
   * The vertical axis: real time, time with idle periods shortened, or record order. Also an attribute.
   * Default: `time`.
   */
  axis: 'time' | 'busy' | 'order';
  /** The colour theme. Also an attribute. Default: `auto`. */
  theme: ElementTheme;
}

/** The custom events of each element. */
export interface SynodElementEvents {
  readonly 'synod-chart': { readonly error: CustomEvent<SynodError> };
  readonly 'synod-spacetime': {
    readonly select: CustomEvent<Selection | null>;
    readonly seek: CustomEvent<number>;
    readonly load: CustomEvent<null>;
    readonly error: CustomEvent<SynodError>;
  };
}

declare global {
  interface HTMLElementTagNameMap {
    'synod-chart': SynodChartElement;
    'synod-spacetime': SynodSpaceTimeElement;
  }
}
