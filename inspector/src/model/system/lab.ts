import * as v from 'valibot';

// The frames of the lab, where the user chooses how a run continues.
// Each continuation is a branch; the original run is branch 0.

/** A possible next step. */
export interface LabChoice {
  /** Unique among the choices at this position. */
  readonly id: string;
  /** The kind of step: `deliver`, `drop`, `timer`, `crash`. */
  readonly kind: string;
  /** The affected node; empty if there is no single one. */
  readonly node: string;
  readonly text: string;
  /** A short subject, such as `n1 → n2 RequestVote, term 1`. Choices with one subject share a row. Default: `text`. */
  readonly subject?: string;
  readonly detail?: string;
  /** Whether this is the step that the run would take by default. */
  readonly own?: boolean;
}

/** The choices at one position of a branch. */
export interface LabChoicePoint {
  /** The record count at which the choices apply. It is the requested position, rounded down to the end of a step. */
  readonly records: number;
  readonly choices: readonly LabChoice[];
  /** The reason why there are no choices. */
  readonly ended?: string;
  /** The current state's number in the state graph, if there is one. */
  readonly state?: number;
}

/** A state of the graph of a small model. */
export interface LabState {
  readonly depth: number;
  readonly broken: readonly string[];
  readonly outside: boolean;
}

/** The full state graph of a small model. States are numbered by index; 0 is the initial state. */
export interface LabGraph {
  readonly states: readonly LabState[];
  readonly edges: readonly { readonly from: number; readonly to: number; readonly text: string }[];
}

/** A lab's optional capabilities. */
export interface LabAbilities {
  /** How a run continues automatically: by its own rules, or by seeded random choices. */
  readonly goesOn: 'by itself' | 'at random';
  /** Whether a run can continue until a given time. */
  readonly untilMs: boolean;
  readonly graph: boolean;
  readonly counterexample: boolean;
  /** Whether the lab can show the correct run for a violation. */
  readonly correctRun?: boolean;
  /** Whether a branch can be saved. */
  readonly save: boolean;
}

/** The description of a lab that is sent to a page. */
export interface LabInfo extends LabAbilities {
  readonly title: string;
}

/** A branch as the page lists it. */
export interface LabBranch {
  readonly id: number;
  /** The branch that this one forks from. Absent for branch 0. */
  readonly parent?: number;
  /** The number of records shared with the parent. */
  readonly shared: number;
  readonly records: number;
  /** The choice made at the fork. */
  readonly text: string;
}

/** Maximum number of states in a drawn graph. */
export const MAX_GRAPH_STATES = 300;
/** Maximum number of steps by which one request can extend a branch. */
export const MAX_STEPS = 10_000;

const place = {
  branch: v.pipe(v.number(), v.safeInteger(), v.minValue(0)),
  at: v.pipe(v.number(), v.safeInteger(), v.minValue(0)),
};
const asked = { type: v.literal('lab'), id: v.pipe(v.number(), v.safeInteger()) };

/** A page's request to the lab. The reply echoes `id`. */
export const labFrame = v.variant('ask', [
  v.strictObject({ ...asked, ask: v.literal('choices'), ...place }),
  v.strictObject({ ...asked, ask: v.literal('take'), ...place, choice: v.pipe(v.string(), v.maxLength(200)) }),
  v.strictObject({
    ...asked,
    ask: v.literal('goOn'),
    ...place,
    /** Without `steps` or `untilMs`, the run continues to its end. */
    steps: v.optional(v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(MAX_STEPS))),
    untilMs: v.optional(v.pipe(v.number(), v.finite(), v.minValue(0))),
    seed: v.optional(v.pipe(v.number(), v.integer(), v.minValue(0), v.maxValue(2 ** 32 - 1))),
  }),
  v.strictObject({ ...asked, ask: v.literal('open'), branch: place.branch }),
  v.strictObject({ ...asked, ask: v.literal('forget'), branch: place.branch }),
  v.strictObject({ ...asked, ask: v.literal('save'), branch: place.branch }),
  v.strictObject({ ...asked, ask: v.literal('correctRun'), branch: place.branch }),
  v.strictObject({ ...asked, ask: v.literal('graph') }),
  v.strictObject({ ...asked, ask: v.literal('visit'), state: place.at }),
  v.strictObject({ ...asked, ask: v.literal('counterexample') }),
]);
export type LabFrame = v.InferOutput<typeof labFrame>;

/** A lab request without `type` and `id`. */
export type LabRequest = LabFrame extends infer Frame
  ? Frame extends LabFrame
    ? Omit<Frame, 'type' | 'id'>
    : never
  : never;

/** Lab frames from the server to a page. An opened branch is sent separately, as a recording. */
export type LabServerFrame =
  | {
      readonly type: 'lab.branches';
      readonly lab: LabInfo;
      readonly branches: readonly LabBranch[];
      readonly open: number;
    }
  | { readonly type: 'lab.moment'; readonly id: number; readonly branch: number; readonly moment: LabChoicePoint }
  | { readonly type: 'lab.graph'; readonly id: number; readonly graph: LabGraph }
  /** A branch was saved. `text` says where. */
  | { readonly type: 'lab.saved'; readonly id: number; readonly text: string }
  /** The request is complete. Earlier frames carried its results. */
  | { readonly type: 'lab.done'; readonly id: number }
  | { readonly type: 'lab.refused'; readonly id: number; readonly code: string; readonly message: string };
