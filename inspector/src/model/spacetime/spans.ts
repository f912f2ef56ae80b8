import type { TraceRecord } from '@synod/protocol';
import type { FaultEvent, TraceFault } from '@synod/protocol/internal/trace';
import { canonical } from '@synod/protocol/internal/values';

// Builds fault periods from `fault` records. Each affected node writes its own record.

/** The period during which a fault was active. */
export interface FaultSpan {
  readonly id: string;
  fault: TraceFault;
  /** The index of the starting record; `from` is its time. They are -1 and -∞ if the fault predates the trace. */
  readonly index: number;
  readonly from: number;
  /** The end time; undefined while the fault is active. */
  to: number | undefined;
  /** The index of the record that ended the fault. */
  endIndex: number | undefined;
  /** The affected nodes: those that reported the fault or that it names. */
  readonly nodes: Set<string>;
}

type FaultRecord = FaultEvent & TraceRecord;

/** Collects fault periods from records, in order. */
export class FaultHistory {
  readonly all: FaultSpan[];
  /** Faults that the user requested and no node has confirmed yet. */
  readonly #asked = new Set<FaultSpan>();

  constructor(begun: readonly FaultSpan[] = []) {
    this.all = [...begun];
  }

  /** Applies a record. `at` is its time on the shared axis. */
  add(record: TraceRecord, index: number, at: number): void {
    if (record.type !== 'fault') return;
    if (record.phase === 'begin') return this.#begin(record, index, at);
    const isOver = record.fault.kind === 'all' ? isOfNetworkOrClock : ({ id }: FaultSpan) => id === record.id;
    for (const span of this.all)
      if (span.to === undefined && isOver(span)) Object.assign(span, { to: at, endIndex: index });
  }

  #begin(record: FaultRecord, index: number, at: number): void {
    const { id, fault, node, asked } = record;
    const known = this.all.find((span) => span.id === id && span.to === undefined);
    const isSame = known !== undefined && faultKey(known.fault) === faultKey(fault);
    if (known && known.index >= 0 && (isSame || (this.#asked.has(known) && asked === undefined))) {
      if (!('nodes' in fault)) known.nodes.add(node);
      if (asked !== undefined) return;
      // Replace the fault that the user requested with the one that the node reports.
      known.fault = fault;
      this.#asked.delete(known);
      return;
    }
    // A fault that was assumed to predate the trace actually starts here.
    if (known && isSame) this.all.splice(this.all.indexOf(known), 1);
    else if (known) Object.assign(known, { to: at, endIndex: index });
    const nodes = new Set('nodes' in fault ? fault.nodes : [node]);
    const span: FaultSpan = { id, fault, index, from: at, to: undefined, endIndex: undefined, nodes };
    this.all.push(span);
    if (asked !== undefined) this.#asked.add(span);
  }
}

/** A key for comparing faults. It ignores clock jumps, which the list of active faults does not record. */
const faultKey = (fault: TraceFault): string =>
  canonical(fault.kind === 'skew' ? { kind: fault.kind, rate: fault.rate } : fault);

const isOfNetworkOrClock = ({ fault }: FaultSpan): boolean => !('nodes' in fault) || fault.kind === 'skew';
