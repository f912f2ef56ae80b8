import type { NodeView } from '@synod/protocol';
import type { EvidenceFact, EvidenceWait } from '@synod/protocol/internal/define';
import type { SourcePosition } from '@synod/protocol/internal/trace';

// The check results of a run: its properties, the steps to a violation, and the client history.
// The caller supplies them; the inspector checks nothing itself.

/** A half-open range of record indexes. */
export type RecordRange = readonly [from: number, to: number];

/** A property and its verdict for a run. */
export interface JudgedProperty {
  readonly name: string;
  readonly kind:
    | 'always'
    | 'step'
    | 'sometimes'
    | 'eventually'
    | 'leadsTo'
    | 'deadlock'
    | 'assertion'
    | 'progress'
    | 'linearizable';
  /** The paper and section that state the property. */
  readonly source?: string;
  /** A one-sentence description of the property. */
  readonly about?: string;
  /** `open` means that this run neither proves nor refutes the property. */
  readonly verdict: 'holds' | 'violated' | 'open';
  /** A sentence that explains a `violated` or `open` verdict. */
  readonly message?: string;
  /** The first step that violates the property or, for `sometimes`, satisfies it. */
  readonly at?: RecordRange;
  /**
   * The record index of another actor's earlier step that conflicts with step `at`. Without that step, the property
   * would still hold.
   */
  readonly against?: number;
  /** Each change of the property's value, with the number of records before it. Set only if known for the whole run. */
  readonly changes?: readonly (readonly [records: number, holds: boolean])[];
}

/** The description of one step of a run. */
export interface DescribedStep {
  readonly records: RecordRange;
  /** The kind of step: `deliver`, `crash`. */
  readonly action: string;
  readonly node: string;
  readonly text: string;
}

/** A client's operation, as the client saw it. Times are on the run's axis. */
export interface ClientOperation {
  readonly client: string;
  readonly input: string;
  /** Absent until the operation returns. */
  readonly output?: string;
  readonly outcome: 'returned' | 'unknown' | 'failed';
  readonly invokedAt: number;
  readonly returnedAt?: number;
  /** The records of the invocation and the response. */
  readonly records: readonly [invoked: number, returned?: number];
  readonly key?: string;
  /** A possible linearization point, and its rank among the operations on the same key, from 1. */
  readonly point?: { readonly at: number; readonly order: number };
  /** Whether the operation is in the smallest part of the history that is not linearizable. */
  readonly offends?: boolean;
  /** Whether this operation's response is the first to make its key's history non-linearizable. */
  readonly stuck?: boolean;
}

/** The clients' operations, and whether they are linearizable. */
export interface ClientHistory {
  readonly verdict: 'yes' | 'no' | 'unknown';
  readonly message?: string;
  readonly operations: readonly ClientOperation[];
  /** The number of oldest operations omitted to limit the size. */
  readonly omitted: number;
}

/** A value that a violation involves, as text. */
export interface DescribedFact extends EvidenceFact {
  readonly value: string;
  /** The index of the record that set the value. */
  readonly record?: number | undefined;
  /** In an app: the value's path in the actor's context. */
  readonly path?: readonly string[];
  /** Whether the actor is down, and would have this value only after a restart. */
  readonly isAfterRestart?: boolean;
}

/** One row of a comparison between a failing run and a correct one. */
export interface ComparedValue {
  readonly label: string;
  readonly actual: string;
  readonly expected: string;
}

/** The step at which a failing run leaves a correct one. */
export interface DecidingStep {
  readonly record: number;
  /** The correct run: that of a mutant's original, or the nearest one that passes. */
  readonly comparedWith: 'original' | 'passing';
  readonly rows: readonly ComparedValue[];
  /** The mutant's mistake, or how the passing run continues. */
  readonly note: string;
}

/** A step in which a mutant differs from its original. */
export interface MutatedStep {
  readonly record: number;
  /** The events that the mutant emits and the original does not. A model's trace has no records of them. */
  readonly emitted?: readonly { readonly type: string }[];
  /** What the original does. `context` has the fields that differ. */
  readonly original?: {
    readonly state: NodeView['value'];
    readonly transitions: readonly string[];
    readonly context: object;
    /** The values of the placeholders `sent` and `to`. */
    readonly firstSend?: object;
    /** Whether it sends the same types of messages to the same actors. */
    readonly hasSameMessages: boolean;
    /** The names of the rules that the mutant replaces. */
    readonly replaced: readonly string[];
  };
}

/** What is missing from a protocol's run that makes no progress. The texts name actors by their addresses. */
export interface Stall {
  /** What the faults destroyed: timers, state and messages. */
  readonly losses: readonly { readonly record: number; readonly text: string }[];
  /** Each actor's state, timers and context at the end. */
  readonly actors: readonly { readonly actor: string; readonly text: string }[];
}

/** The evidence for the violation of one property, and its cause. */
export interface Diagnosis {
  readonly property: string;
  /** What the model or simulation is about. */
  readonly scenario?: string | undefined;
  readonly summary?: string | undefined;
  readonly facts: readonly DescribedFact[];
  /** The records of each actor's last step that changed the evidence. */
  readonly contributingSteps?: readonly number[] | undefined;
  /** The records of the wrong steps or answers and of their causes, the nearest cause first. */
  readonly causes?: readonly number[] | undefined;
  readonly waits: readonly EvidenceWait[];
  readonly deciding?: DecidingStep | undefined;
  readonly mutatedSteps: readonly MutatedStep[];
  readonly stall?: Stall | undefined;
  /** In an app: whether the run violates its property by making no progress. */
  readonly isStuck?: boolean;
  /** In an app: the line of the property. */
  readonly definedAt?: SourcePosition | undefined;
  /** In an app: the lines of the transitions and errors of records. */
  readonly sources?: readonly (SourcePosition & { readonly record: number })[];
}

/** The check results of a run. */
export interface Verdicts {
  readonly properties: readonly JudgedProperty[];
  /** The steps of a model run. */
  readonly steps?: readonly DescribedStep[];
  /** For an infinite run, the index of the first record of its cycle. */
  readonly circleFrom?: number;
  readonly history?: ClientHistory;
  readonly diagnosis?: Diagnosis;
}

/** The violation that a run demonstrates: that of the named property, or else the first. */
export function mainViolation(
  verdicts: Verdicts | undefined,
  name = verdicts?.diagnosis?.property,
): JudgedProperty | undefined {
  const violated = verdicts?.properties.filter(({ verdict, at }) => verdict === 'violated' && at) ?? [];
  return violated.find((each) => each.name === name) ?? violated.sort((a, b) => (a.at?.[1] ?? 0) - (b.at?.[1] ?? 0))[0];
}
