import { canonical, type FaultEvent, type TraceFault, type TraceRecord } from '@synod/protocol';

// Stretches of time in which something was done to the nodes, as the records of type `fault` tell of it: each node that it touches has one.

/** Something that was done to the nodes, or to the network between them. */
export interface Span {
  readonly id: string;
  fault: TraceFault;
  /** Index and time, in milliseconds, of the record with which it began; -1 and -∞ of what was so before. */
  readonly index: number;
  readonly from: number;
  /** When it was over, if it is. */
  to: number | undefined;
  /** The index of the record that says so. */
  endIndex: number | undefined;
  /** The nodes that it touches: those that told of it, or to which it was done. */
  readonly nodes: Set<string>;
}

type Told = FaultEvent & TraceRecord;

/** What records tell of faults, one after the other. */
export class SpanBook {
  readonly all: Span[];
  /** What a person asked for, and no node has told of yet. */
  readonly #asked = new Set<Span>();

  constructor(begun: readonly Span[] = []) {
    this.all = [...begun];
  }

  /** Takes account of a record; `at` is its time on the axis of all nodes. */
  add(record: TraceRecord, index: number, at: number): void {
    if (record.type !== 'fault') return;
    if (record.phase === 'begin') return this.#begin(record, index, at);
    const isOver = record.fault.kind === 'all' ? isOfNetworkOrClock : ({ id }: Span) => id === record.id;
    for (const span of this.all)
      if (span.to === undefined && isOver(span)) Object.assign(span, { to: at, endIndex: index });
  }

  #begin(record: Told, index: number, at: number): void {
    const { id, fault, node, asked } = record;
    const known = this.all.find((span) => span.id === id && span.to === undefined);
    const isSame = known !== undefined && gist(known.fault) === gist(fault);
    if (known && known.index >= 0 && (isSame || (this.#asked.has(known) && asked === undefined))) {
      if (!('nodes' in fault)) known.nodes.add(node);
      if (asked !== undefined) return;
      // What the nodes tell is what was done.
      known.fault = fault;
      this.#asked.delete(known);
      return;
    }
    // What was thought to have begun before all records begins with this one.
    if (known && isSame) this.all.splice(this.all.indexOf(known), 1);
    else if (known) Object.assign(known, { to: at, endIndex: index });
    const nodes = new Set('nodes' in fault ? fault.nodes : [node]);
    const span: Span = { id, fault, index, from: at, to: undefined, endIndex: undefined, nodes };
    this.all.push(span);
    if (asked !== undefined) this.#asked.add(span);
  }
}

/** What can be compared with what is in force at a moment, of which nobody knows any more how far a clock jumped when it began. */
const gist = (fault: TraceFault): string =>
  canonical(fault.kind === 'skew' ? { kind: fault.kind, rate: fault.rate } : fault);

const isOfNetworkOrClock = ({ fault }: Span): boolean => !('nodes' in fault) || fault.kind === 'skew';
