import type { ChartState, TransitionRef } from '@synod/statechart/internal';

// A laid-out chart: the output of the layout and the input for SVG rendering.

export interface Point {
  readonly x: number;
  readonly y: number;
}

export interface Rect extends Point {
  readonly width: number;
  readonly height: number;
}

/** The icon at the start of a row. */
export type IconName = 'entry' | 'exit' | 'invoke' | 'stay' | 'again' | 'out' | 'clock' | 'bolt' | 'check' | 'cross';

/** A piece of text in one style. */
export interface TextSpan extends Point {
  readonly text: string;
  readonly role: 'event' | 'guard' | 'action' | 'target';
  /** The id of the state that the text names and leads to. */
  readonly state?: string;
}

/** A list of actions, or one transition. The spans' coordinates are relative to the row. */
export interface TextRow extends Rect {
  readonly icon?: IconName;
  /** No row has the kind `from` any longer. */
  readonly kind: 'entry' | 'exit' | 'invoke' | 'event' | 'after' | 'always' | 'done' | 'failed' | 'from';
  readonly spans: readonly TextSpan[];
  readonly ref?: TransitionRef;
  /** The transitions of a row in an overview, which may stand for several. */
  readonly refs?: readonly TransitionRef[];
  /** The id of the child that this row names, in a folded state of an overview. */
  readonly child?: string;
  readonly description?: string;
  /** A reference to further documentation. */
  readonly source?: string;
}

/** A label for a state's kind or tag. */
export interface StateBadge {
  readonly text: string;
  readonly width: number;
}

/** The box of a state. */
export interface StateBox extends Rect {
  readonly id: string;
  readonly key: string;
  readonly kind: ChartState['kind'];
  readonly history?: 'shallow' | 'deep';
  readonly description?: string;
  /** The start of the description, as it is shown below the title. */
  readonly descriptionLines?: readonly string[];
  readonly source?: string;
  /** Whether the state has children and can be folded. */
  readonly folds: boolean;
  /** The number of hidden descendants, if the state is folded. */
  readonly folded?: number;
  /** The badges in the top right corner, from right to left. */
  readonly badges: readonly StateBadge[];
  /** The height of the title and rows, above the child states. */
  readonly header: number;
  /** Whether the state is a region of a parallel state. */
  readonly region: boolean;
  readonly depth: number;
  readonly rows: readonly TextRow[];
  /** Transitions that are not drawn because of folding or reduced detail. */
  readonly hidden: readonly TransitionRef[];
  /** Set for the frame around a group of siblings. It has the id of the first of them. */
  readonly isGroup?: true;
  /** Set for a state in such a frame, which takes a single line. */
  readonly isMember?: true;
}

/** A line from state to state. */
export interface DrawnEdge {
  /**
   * A `hint` edge points to the target of a transition that is shown as a text row in a parallel region. An
   * `otherwise` edge leads from a history state to its default target.
   */
  readonly kind: 'transition' | 'initial' | 'hint' | 'otherwise';
  readonly from: string;
  readonly to: string;
  readonly points: readonly Point[];
  readonly refs: readonly TransitionRef[];
  readonly label?: EdgeLabel;
  /** Whether the edge has a usual transition. Set only in an overview, among edges of which some have one. */
  readonly isUsual?: boolean;
  /** Set in an overview if a guard can refuse a transition of the edge. */
  readonly isGuarded?: true;
  /** The tooltip of an edge without a label. */
  readonly description?: string;
}

/** An edge's label. Its rows are positioned relative to its corner. */
export interface EdgeLabel extends Rect {
  readonly rows: readonly TextRow[];
}

/** The centre of the dot where an initial transition starts. */
export interface InitialDot extends Point {
  readonly of: string;
}

/** A chart with the positions of its states and edges. `drawChart` returns it, and `svgOf` renders it. */
export interface Drawing {
  readonly width: number;
  readonly height: number;
  /** Parents come before their children. */
  readonly boxes: readonly StateBox[];
  readonly edges: readonly DrawnEdge[];
  readonly dots: readonly InitialDot[];
  /** The frames around siblings that share their edges, in an overview. These edges name the first sibling. */
  readonly groups?: readonly StateBox[];
  readonly isOverview?: true;
}

/**
 * `compact` omits actions, and the transitions without a target. `outline` also omits the labels of edges, and `names`
 * draws only the states. `overview` fits a screen: it has the names of states, and one labelled arrow for each pair.
 */
export type ChartDetail = 'full' | 'compact' | 'outline' | 'names' | 'overview';
