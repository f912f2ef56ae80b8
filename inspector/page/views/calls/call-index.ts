import type { CallView } from '@synod/statechart/internal';
import { isRecordObject } from '../../../src/model/lists.ts';
import { TraceScan } from '../../../src/model/store/scan.ts';
import type { TraceStore } from '../../../src/model/store/trace-store.ts';
import type { SystemState } from '../../../src/model/system/state.ts';

/** Maximum number of records kept per call, which limits long streams. */
export const MAX_CALL_RECORDS = 2_000;

export interface IndexedCall {
  readonly view: CallView;
  /** The record indexes of the call's first and last events, if known. */
  begins: number;
  ends: number;
  /** The record indexes of the call's messages and events, on both sides. */
  readonly records: number[];
}

/** The actors' distinct `chart.view.call` declarations, as a JSON array. Malformed ones are skipped. */
export function callDeclarationsJson(system: SystemState): string {
  const views = Object.values(system)
    .flatMap(({ actors }) => Object.values(actors).map(({ chart }) => chart.view?.call))
    .filter((view) => isRecordObject(view) && Array.isArray(view.id) && isRecordObject(view.begins))
    .filter((view) => !view?.procedure || Array.isArray(view.procedure.ends));
  return `[${[...new Set(views.map((view) => JSON.stringify(view)))]}]`;
}

/** The message or the event of a record. */
export function recordPayload(trace: TraceStore, index: number): Readonly<Record<string, unknown>> {
  const record = trace.peekRecord(index);
  return { ...(record.type === 'send' ? record.message : record.type === 'emit' && record.event) };
}

/** Groups records into calls. The callee's records may arrive before the caller's. */
export class CallIndex extends TraceScan {
  /** The calls, ordered by start. */
  calls: IndexedCall[] = [];
  readonly #views: readonly CallView[];
  readonly #byKey = new Map<string, IndexedCall>();
  #first = 0;

  constructor(trace: TraceStore, views: readonly CallView[]) {
    super(trace);
    this.#views = views;
  }

  protected visit(index: number): void {
    const kind = this.trace.kind(index);
    if (kind !== 'send' && kind !== 'emit') return;
    const content = recordPayload(this.trace, index);
    for (const [number, view] of this.#views.entries()) {
      const id = view.id.map((field) => content[field]);
      if (id.includes(undefined)) continue;
      const key = JSON.stringify([number, id]);
      const begins = content.type === view.begins.event;
      let call = this.#byKey.get(key);
      if (!call || (begins && call.begins >= 0)) {
        call = { view, begins: -1, ends: Number.POSITIVE_INFINITY, records: [] };
        this.#byKey.set(key, call);
      }
      if (call.records.length < MAX_CALL_RECORDS) call.records.push(index);
      if (begins) {
        call.begins = index;
        this.calls.push(call);
      } else if (content.type === view.returns || content.type === view.fails?.event) call.ends = index;
    }
  }

  protected override forget(): void {
    const { first } = this.trace;
    if (first === this.#first) return;
    this.#first = first;
    const isKept = ({ records: [oldest = -1] }: IndexedCall) => oldest >= first;
    this.calls = this.calls.filter(isKept);
    for (const [key, call] of this.#byKey) if (!isKept(call)) this.#byKey.delete(key);
  }
}
