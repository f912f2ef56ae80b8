// The description of guided tours that is sent to a page.

/** The action that a step's button performs before the tour continues. */
export type TourAction =
  /**
   * `kill` and `isolate` target the node that the cluster's health depends on.
   * `restart` targets the nodes that are down.
   */
  | { readonly control: 'kill' | 'isolate' | 'heal' | 'restart' }
  /** Moves the cursor to the run's start, the end of the last outage, or a record that explains the violation. */
  | { readonly show: 'start' | 'outage' | 'earlier' | 'later' | 'fault' | 'message' }
  /** Sends an event of this type to the first actor. */
  | { readonly send: string };

export interface TourStep {
  readonly text: string;
  /** Shown below the text, as code. */
  readonly code?: string;
  /** The ids of the views to show in the main pane (`view`) and the side pane (`side`). */
  readonly view?: string;
  readonly side?: string;
  /** The button's label. Default: `Continue`, or `More tours` in the last step. */
  readonly button?: string;
  readonly action?: TourAction;
  /** Hides the explanation of the violation, so that the user can work it out. */
  readonly hidesWhy?: boolean;
}

export interface TourInfo {
  /** The tour's id in the page's URL. */
  readonly id: string;
  readonly title: string;
  /** One sentence for the start page. */
  readonly about: string;
  readonly steps: readonly TourStep[];
}
