// Guided tours, as a page is told of them.

/** What a step's button does before the tour goes on. */
export type TourAction =
  /** To the node that gives the cluster its health; `restart` is for those that are down. */
  | { readonly control: 'kill' | 'isolate' | 'heal' | 'restart' }
  /** Goes to the start of the run, to the end of the last outage, or to a part of the explanation of its violation. */
  | { readonly show: 'start' | 'outage' | 'earlier' | 'later' | 'fault' | 'message' }
  /** Sends an event of this type to the first actor. */
  | { readonly send: string };

export interface TourStep {
  readonly text: string;
  /** Shown below the text, as code. */
  readonly code?: string;
  /** The ids of the views to show, in the middle and at the side. */
  readonly view?: string;
  readonly side?: string;
  /** The words on its button. Default `Next`. */
  readonly button?: string;
  readonly action?: TourAction;
  /** The page keeps the explanation of the violation to itself: finding it is the task. */
  readonly hidesWhy?: boolean;
}

export interface TourHead {
  /** Its name in the page's address. */
  readonly id: string;
  readonly title: string;
  /** One sentence for the start page. */
  readonly about: string;
  readonly steps: readonly TourStep[];
}
