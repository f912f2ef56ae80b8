/** Display settings of a space–time diagram. */
export interface DiagramSettings {
  readonly by: 'node' | 'actor';
  /** The vertical axis: real time, time with idle periods shortened, or record order. */
  readonly axis: 'time' | 'busy' | 'order';
  /** The message types to hide. */
  readonly hidden: ReadonlySet<string>;
  readonly timers: boolean;
  /** Whether to hide lanes without messages. */
  readonly hidesQuiet: boolean;
  /** The only node whose lanes are shown. */
  readonly node?: string | undefined;
  /** The only records that are shown: those of `node` from `start` up to `end`, which are one run of an app. */
  readonly start?: number | undefined;
  readonly end?: number | undefined;
  /** Whether the run is an app's. In record order, its diagram names every event. */
  readonly isApp?: boolean;
}

export const defaultSettings: DiagramSettings = {
  by: 'node',
  axis: 'time',
  hidden: new Set(),
  timers: true,
  hidesQuiet: false,
};
