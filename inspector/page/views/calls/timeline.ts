import type { TraceStore } from '../../../src/model/store/trace-store.ts';
import { type IndexedCall, recordPayload } from './call-index.ts';

/** The phases of a call. If two overlap, the time counts for the one listed first. */
export const CALL_PHASES = ['marshalling', 'procedure', 'wire', 'waiting'] as const;
export type CallPhase = (typeof CALL_PHASES)[number];

/** A phase of a call. Times are on the caller's clock, relative to the call's start. */
export interface CallSpan {
  readonly part: CallPhase;
  readonly atCaller: boolean;
  readonly from: number;
  readonly to: number;
}

export interface CallMessage {
  readonly index: number;
  readonly type: string;
  readonly fromCaller: boolean;
  readonly isRetry: boolean;
  readonly isLost: boolean;
  readonly sent: number;
  readonly arrived: number | undefined;
}

export interface CallSummary {
  readonly name: string;
  readonly caller: string;
  readonly state: 'open' | 'returned' | 'failed';
  readonly outcome: string;
  readonly retries: number;
  readonly ms: number;
  readonly timeoutMs: number | undefined;
}

export interface CallTimeline extends CallSummary {
  /** Undefined if the trace has no records of the callee. */
  readonly callee: string | undefined;
  readonly arrows: readonly CallMessage[];
  readonly spans: readonly CallSpan[];
  readonly shares: Readonly<Record<CallPhase, number>>;
}

const numberOf = (value: unknown) => (typeof value === 'number' ? value : undefined);
const timeOf = (trace: TraceStore, index: number) => trace.peekRecord(index).at;

/** Summarizes a call as of `cursor`. */
export function summarizeCall(
  trace: TraceStore,
  { view, begins, ends, records }: IndexedCall,
  cursor: number,
): CallSummary {
  const first = recordPayload(trace, begins);
  const caller = trace.actor(begins);
  const own = records.filter((index) => index < cursor && trace.actor(index) === caller);
  const state = ends >= cursor ? 'open' : trace.label(ends) === view.returns ? 'returned' : 'failed';
  return {
    ...{ name: String(first[view.begins.name]), caller, state },
    outcome: state === 'failed' ? String(recordPayload(trace, ends)[view.fails?.reason ?? '']) : state,
    retries: Math.max(0, own.filter((index) => trace.label(index) === view.request).length - 1),
    ms: timeOf(trace, state === 'open' ? (own.at(-1) ?? begins) : ends) - timeOf(trace, begins),
    timeoutMs: numberOf(first[view.begins.timeoutMs ?? '']),
  };
}

/** A call's summary, plus the messages and phases for its diagram. */
export function callTimeline(trace: TraceStore, call: IndexedCall, cursor: number): CallTimeline {
  const summary = summarizeCall(trace, call, cursor);
  const records = call.records.filter((index) => index < cursor);
  const atCaller = (index: number) => trace.actor(index) === summary.caller;
  const sends = records.filter((index) => trace.kind(index) === 'send');
  const fateOf = (send: number) => {
    const link = trace.link(send);
    return link >= trace.first && link < cursor ? trace.kind(link) : undefined;
  };
  const delivered = sends.filter((send) => fateOf(send) === 'deliver');
  const took = (send: number) => timeOf(trace, trace.link(send)) - timeOf(trace, send);
  const lead = clockOffset(delivered.filter(atCaller).map(took), delivered.filter((send) => !atCaller(send)).map(took));
  const begun = timeOf(trace, call.begins);
  const at = (index: number) => timeOf(trace, index) - begun - (atCaller(index) ? 0 : lead);
  const other = [...records, ...delivered.map(trace.link)].find((index) => !atCaller(index));
  const isOver = summary.state !== 'open';
  const ms = isOver ? summary.ms : Math.max(0, ...[...records, ...delivered.map(trace.link)].map(at));
  const requests = sends.filter((send) => trace.label(send) === call.view.request);
  const arrows = sends
    .map((index) => ({
      ...{ index, type: trace.label(index), fromCaller: atCaller(index), isRetry: requests.indexOf(index) > 0 },
      isLost: fateOf(index) === 'drop' || (!fateOf(index) && isOver && other !== undefined && cursor === trace.length),
      sent: at(index),
      arrived: fateOf(index) === 'deliver' ? at(trace.link(index)) : undefined,
    }))
    .filter(({ sent }) => sent <= ms);
  const spans = records.flatMap((index): CallSpan[] => {
    const { procedure, marshalled } = call.view;
    const label = trace.label(index);
    const here = { atCaller: atCaller(index) };
    if (label === marshalled?.event) {
      const spent = numberOf(recordPayload(trace, index)[marshalled.ms]) ?? 0;
      return [{ ...here, part: 'marshalling', from: at(index) - spent, to: at(index) }];
    }
    if (label !== procedure?.begins) return [];
    const end = records.find((later) => later > index && procedure.ends.includes(trace.label(later)));
    return [{ ...here, part: 'procedure', from: at(index), to: end === undefined ? ms : at(end) }];
  });
  const flights = arrows.map(({ sent, arrived = sent }) => ({ part: 'wire' as const, from: sent, to: arrived }));
  const callee = other === undefined ? undefined : trace.actor(other);
  const shown = spans.filter(({ from }) => from <= ms);
  return { ...summary, ms, callee, arrows, spans: shown, shares: sharesOf([...shown, ...flights], ms) };
}

/**
 * Estimates how far the callee's clock is ahead of the caller's. The measured one-way delays bound the offset,
 * because no message arrives before it is sent.
 */
function clockOffset(there: readonly number[], back: readonly number[]): number {
  const most = Math.min(...there);
  const least = -Math.min(...back);
  if (there.length === 0) return back.length === 0 ? 0 : least;
  if (back.length === 0) return most;
  return least <= 0 && most >= 0 ? 0 : (least + most) / 2;
}

/** Splits the call's duration among the phases. */
function sharesOf(spans: readonly Omit<CallSpan, 'atCaller'>[], ms: number): CallTimeline['shares'] {
  const shares = { marshalling: 0, procedure: 0, wire: 0, waiting: 0 };
  const open = { ...shares };
  const edges = spans.flatMap(({ part, from, to }) => [
    { part, at: from, step: 1 },
    { part, at: to, step: -1 },
  ]);
  let now = 0;
  for (const { part, at, step } of edges.sort((a, b) => a.at - b.at)) {
    const next = Math.max(0, Math.min(ms, at));
    shares[CALL_PHASES.find((each) => open[each] > 0) ?? 'waiting'] += next - now;
    now = next;
    open[part] += step;
  }
  shares.waiting += ms - now;
  return shares;
}
