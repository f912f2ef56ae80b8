import type { TraceRecord } from '@synod/protocol';
import { type DropReason, describeFault, plainJson, VIEWER_LIMITS } from '@synod/protocol/internal/trace';
import { hashToNumberId } from './hash.ts';
import { type PerfettoSlice, PerfettoTrack } from './perfetto-track.ts';
import { eventName, lostMessageText } from './text.ts';

/**
 * Exports a trace as Chrome trace events, for Perfetto (https://ui.perfetto.dev) and chrome://tracing.
 *
 * A node is a process and an actor is a thread. States are nested slices; steps and sends are slices of one
 * microsecond. A message is a flow from its send to its processing or loss. All other records are instant events.
 *
 * Because slices must nest, simultaneous events on a thread are spaced a microsecond apart.
 * `args.at` has the true time in milliseconds.
 */
export function* perfetto(records: Iterable<TraceRecord>): Generator<string> {
  const timeline = new Timeline();
  let isFirst = true;
  const written = function* (events: readonly object[]): Generator<string> {
    for (const event of events) {
      yield `${isFirst ? '{"displayTimeUnit":"ms","traceEvents":[\n' : ',\n'}${JSON.stringify(event)}`;
      isFirst = false;
    }
  };
  for (const record of records) yield* written(timeline.add(record));
  yield* written(timeline.end());
  yield isFirst ? '{"displayTimeUnit":"ms","traceEvents":[]}\n' : '\n]}\n';
}

/**
 * How long a send's timestamp is kept, so that its receive can be placed after it. Importers drop a flow that ends
 * before it starts. A busy thread's events are rarely shifted by more than this.
 */
const MAX_LATE_US = 10_000;

class Timeline {
  readonly #processes = new Map<string, number>();
  readonly #tracks = new Map<string, PerfettoTrack>();
  #ids = 0;
  #last = 0;
  /** Recently sent messages by id, with their exported timestamp `ts`. */
  readonly #sent = new Map<string, { readonly at: number; readonly ts: number }>();
  #out: object[] = [];

  add(record: TraceRecord): readonly object[] {
    this.#out = [];
    this.#last = Math.max(this.#last, record.at);
    this.#read(record);
    return this.#out;
  }

  /** Ends the states that are still active at the end of the trace. */
  end(): readonly object[] {
    this.#out = [];
    for (const track of this.#tracks.values()) this.#out.push(...track.leave(this.#last).map(sliceEvent));
    return this.#out;
  }

  #read(record: TraceRecord): void {
    const { at } = record;
    switch (record.type) {
      case 'spawn': {
        const track = this.#track(record.actor, record.node);
        this.#instant(track, record.recovered ? 'recovers' : 'starts', 'life', { at });
        this.#out.push(...track.become(at, record.state).map(sliceEvent));
        return;
      }
      case 'receive':
        return this.#receive(record);
      case 'transition':
        this.#out.push(...this.#track(record.actor, record.node).become(at, record.state).map(sliceEvent));
        return;
      case 'send': {
        const track = this.#track(record.from, record.node);
        const { id, to, message } = record;
        const slice = track.slot(at, `send ${eventName(message.type)}`, 'send', {
          at,
          id,
          to,
          message: brief(message),
        });
        this.#out.push(sliceEvent(slice), flow('s', slice, id));
        this.#noteSent(id, at, slice.ts);
        return;
      }
      case 'drop':
        return this.#drop(record);
      case 'crash':
      case 'stop':
        return this.#ends(record);
      default:
        return this.#other(record);
    }
  }

  #receive({ at, node, actor, event, id, from }: Extract<TraceRecord, { type: 'receive' }>): void {
    const track = this.#track(actor, node);
    const facts = { at, ...(id !== undefined && { id }), ...(from !== undefined && { from }), event: brief(event) };
    const slice = track.slot(at, eventName(event.type), 'step', facts, this.#afterSend(id, at));
    this.#out.push(sliceEvent(slice));
    if (id !== undefined) this.#out.push(flow('f', slice, id));
  }

  #drop(record: Extract<TraceRecord, { type: 'drop' }>): void {
    const { at, node, id, from, to, detail } = record;
    const reason: DropReason = record.reason;
    const facts = { at, reason, ...(id !== undefined && { id }), ...(detail !== undefined && { detail }) };
    // Use whichever of receiver and sender is on this node. The other's track belongs to another process.
    const actor = [to, from].find((each) => each?.endsWith(`@${node}`));
    const track = this.#track(actor ?? node, node);
    const slice = track.slot(at, lostMessageText(record), 'lost', facts, this.#afterSend(id, at));
    this.#out.push(sliceEvent(slice));
    if (id !== undefined) this.#out.push(flow('f', slice, id));
  }

  #noteSent(id: string, at: number, ts: number): void {
    this.#sent.set(id, { at, ts });
    for (const [old, { ts: before }] of this.#sent) {
      if (ts - before < MAX_LATE_US) break;
      this.#sent.delete(old);
    }
  }

  /**
   * The first microsecond after a message's send.
   * Undefined if clock skew puts `at` before the send, which is not corrected.
   */
  #afterSend(id: string | undefined, at: number): number | undefined {
    const sent = id === undefined ? undefined : this.#sent.get(id);
    return sent === undefined || at < sent.at ? undefined : sent.ts + 1;
  }

  /** A crash of a whole node ends the states of all its actors. */
  #ends(record: Extract<TraceRecord, { type: 'crash' | 'stop' }>): void {
    const { at, node, actor, type } = record;
    const reason = record.type === 'crash' ? { reason: record.reason } : {};
    const tracks =
      actor === undefined
        ? [...this.#tracks.values()].filter((track) => track.node === node)
        : [this.#track(actor, node)];
    for (const track of tracks) this.#out.push(...track.leave(at).map(sliceEvent));
    const own = this.#track(actor ?? node, node);
    this.#instant(own, type === 'crash' ? 'crash' : 'stops', type, { at, ...reason }, actor === undefined ? 'p' : 't');
  }

  #other(record: TraceRecord): void {
    const { at, node } = record;
    switch (record.type) {
      case 'timer.set':
      case 'timer.fired':
      case 'timer.cancelled': {
        const delay = record.type === 'timer.set' ? { delayMs: record.delayMs } : {};
        const facts = { at, id: record.id, ...delay };
        const name = `${record.type.slice('timer.'.length)} ${eventName(record.id)}`;
        return this.#instant(this.#track(record.actor, node), name, 'timer', facts);
      }
      case 'durable':
        return this.#instant(this.#track(record.actor, node), 'durable', 'disk', { at, fields: brief(record.fields) });
      case 'emit': {
        const facts = { at, event: brief(record.event) };
        return this.#instant(this.#track(record.actor, node), eventName(record.event.type), 'emit', facts);
      }
      case 'deliver':
        return this.#instant(this.#track(record.to, node), `arrives: ${eventName(record.message)}`, 'deliver', {
          at,
          id: record.id,
          from: record.from,
        });
      case 'restart':
        return this.#instant(this.#track(record.actor, node), 'restarts', 'life', { at, attempt: record.attempt });
      case 'fault': {
        const { phase, id, fault, by } = record;
        const facts = { at, phase, id, fault: brief(fault), by };
        return this.#instant(this.#track(node, node), describeFault(record), 'fault', facts, 'p');
      }
      case 'note':
        return this.#instant(
          this.#track(record.actor ?? node, node),
          record.text,
          'note',
          { at },
          record.actor === undefined ? 'p' : 't',
        );
    }
  }

  #instant(track: PerfettoTrack, name: string, category: string, args: object, scope: 'p' | 't' = 't'): void {
    const { pid, tid } = track;
    const ts = track.moment((args as { readonly at: number }).at);
    this.#out.push({ ph: 'i', s: scope, name, cat: category, pid, tid, ts, args });
  }

  #process(node: string): number {
    const known = this.#processes.get(node);
    if (known !== undefined) return known;
    const pid = ++this.#ids;
    this.#processes.set(node, pid);
    this.#out.push({ ph: 'M', name: 'process_name', pid, tid: pid, ts: 0, args: { name: node } });
    return pid;
  }

  /** The track of an actor, or of a whole node if `name` is the node's name. */
  #track(name: string, node: string): PerfettoTrack {
    const key = JSON.stringify([node, name]);
    const known = this.#tracks.get(key);
    if (known) return known;
    const pid = this.#process(node);
    // Only the node's own track uses the process id, which marks the main thread.
    const tid = name === node ? pid : ++this.#ids;
    const track = new PerfettoTrack(node, pid, tid);
    this.#tracks.set(key, track);
    this.#out.push({ ph: 'M', name: 'thread_name', pid, tid, ts: 0, args: { name } });
    return track;
  }
}

const brief = (value: unknown): unknown => plainJson(value, VIEWER_LIMITS);

const sliceEvent = ({ name, category, pid, tid, ts, dur, args }: PerfettoSlice): object => ({
  ph: 'X',
  name,
  cat: category,
  pid,
  tid,
  ts,
  dur,
  args,
});

/** A flow begins or ends in the slice that is open at its time; both ends share category, name and id. */
const flow = (phase: 's' | 'f', { pid, tid, ts }: PerfettoSlice, id: string): object => ({
  ph: phase,
  ...(phase === 'f' && { bp: 'e' }),
  name: 'message',
  cat: 'message',
  id: hashToNumberId(id),
  pid,
  tid,
  ts,
});
