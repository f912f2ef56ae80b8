import type { Outline } from './outline.ts';

// The shape of a machine is all that its stored snapshots depend on. `synod shape` records it for each version, in a
// module that the app passes to its host. The types of that module serve the command and the compiler; this file has
// the part that exists at run time.

/** What a stored snapshot can depend on in one state. */
export interface StateShape {
  /** `parallel`, `final` or `history`. */
  readonly type?: string;
  /** The id that the machine gives the state. */
  readonly id?: string;
  /** The keys of its `after`. */
  readonly after?: readonly string[];
  /** The `src` of each invoke, by its id. Logic without a name is `inline`. */
  readonly invoke?: Readonly<Record<string, string>>;
  /** Set if it has eventless transitions: `leaves` if no snapshot can rest in it, or else `guarded`. */
  readonly always?: string;
}

/** The part of a shape that a machine shows at run time. */
export interface ChartShape {
  /** By their paths. The root state has the empty path. */
  readonly states: Readonly<Record<string, StateShape>>;
  /** The event types and wildcards that have a transition. */
  readonly events: readonly string[];
  /** The top-level keys of an object as `context`. */
  readonly keys?: readonly string[] | undefined;
}

export interface MachineShape extends ChartShape {
  /** The fields that each context has. */
  readonly fields: Outline;
  /** The values for the fields that a stored context lacks, by their dotted paths. */
  readonly defaults: Readonly<Record<string, unknown>>;
  /** The child machines, by their `src`. */
  readonly children?: Readonly<Record<string, MachineShape>>;
}

/** One version of a machine, as `synod shape` has recorded it. */
export interface Shape extends MachineShape {
  /** Changes with each change of the shape. A record has the id of the shape that its contexts fit. */
  readonly id: string;
}
