import { type Address, assert, decodeTrace, isSynodError, nodeOf, SynodError, type TraceRecord } from '@synod/protocol';
import { isName } from '@synod/protocol/internal/define';
import type { TraceHeader } from '@synod/protocol/internal/trace';
import { describeError } from '@synod/statechart/internal';
import type { RawData, WebSocket } from 'ws';
import type { EventObject } from 'xstate';
import { ACCEPTS_EVENTS_FIELD } from '../model/system/facts.ts';
import { readLine, TraceLineError } from '../model/system/read.ts';
import { encodeEventFrame, encodeWatchFrame, ON_DEMAND_FIELD } from '../record/back-channel.ts';
import { DELTAS_FIELD, DELTAS_FRAME, DeltaReader } from '../record/deltas.ts';
import { type AppSources, placeAppRecord } from './app-records.ts';
import { EntityQueries } from './entity-queries.ts';
import type { TraceHub } from './hub.ts';
import { OmittedValues } from './omitted-values.ts';

/** The inspector's WebSocket close codes. The close reason holds an error code and its message. */
const CLOSE = { invalid: 4400, taken: 4409 } as const;

/** A publisher's connection. */
interface Connection {
  readonly socket: WebSocket;
  /** Whether this is a plain app and not a cluster process. An app cannot replace a connected node. */
  readonly isApp: boolean;
  /** Whether the publisher sends records only while someone is watching. */
  waits: boolean;
}

/** Receives traces from processes: one connection per node, with a header followed by records. */
export class PublisherConnections {
  readonly #hub: TraceHub;
  readonly #connections = new Map<string, Connection>();
  /** Plain apps have no entities, and must not learn the ids that pages look up. */
  readonly entities = new EntityQueries((node) => {
    const connection = this.#connections.get(node);
    return connection?.isApp ? undefined : connection?.socket;
  });
  readonly values = new OmittedValues((node) => this.#connections.get(node)?.socket);
  readonly #sources: AppSources | undefined;

  constructor(hub: TraceHub, sources?: AppSources) {
    this.#sources = sources;
    this.#hub = hub;
  }

  accept(socket: WebSocket, isApp: boolean): void {
    const connection: Connection = { socket, isApp, waits: false };
    let node: string | undefined;
    /** The node's name in its own records. It differs from `node` in an app's further tabs. */
    let ownName: unknown;
    let about: Readonly<Record<string, unknown>> = {};
    const deltas = new DeltaReader();
    socket.on('message', (data: RawData, isBinary: boolean) => {
      try {
        if (isBinary) throw new SynodError('TRACE_INVALID', 'A trace must be sent in text frames.');
        const records: TraceRecord[] = [];
        const lines: string[] = [];
        try {
          for (const sent of data.toString().split('\n')) {
            const line = deltas.read(sent);
            if (line === '' || this.entities.receive(socket, line) || this.values.receive(socket, line)) continue;
            const record = recordIn(line);
            if (!record) {
              const header = headerIn(line);
              const described = isApp ? this.#describeApp(header) : header.about;
              node = this.#open(described, node, connection);
              [about, ownName] = [described, header.about.node];
              this.#hub.node(node, true, about);
              continue;
            }
            if (node === undefined || record.node !== ownName) throw misplaced(record.node, node);
            const placed = node !== ownName || this.#sources ? placeAppRecord(record, node, this.#sources) : record;
            records.push(placed);
            lines.push(placed === record ? line : JSON.stringify(placed));
            // A small frame of deltas can stand for more lines than fit into memory.
            if (line !== sent) this.#hub.records(records.splice(0), lines.splice(0));
          }
        } finally {
          this.#hub.records(records, lines);
        }
      } catch (error) {
        this.#refuse(socket, node, error);
      }
    });
    socket.on('close', () => {
      this.entities.disconnected(socket);
      if (node === undefined || this.#connections.get(node) !== connection) return;
      this.#connections.delete(node);
      this.#hub.node(node, false, about);
    });
  }

  /** Tells the on-demand publishers whether anyone is watching. */
  watched(isWatched: boolean): void {
    for (const { socket, waits } of this.#connections.values()) if (waits) socket.send(encodeWatchFrame(isWatched));
  }

  /** Sends an event to an actor's app. Returns false if the app does not accept events. */
  deliver(actor: Address, event: EventObject): boolean {
    const node = nodeOf(actor);
    const { socket } = this.#connections.get(node) ?? {};
    if (!socket || this.#hub.world[node]?.about[ACCEPTS_EVENTS_FIELD] !== true) return false;
    socket.send(encodeEventFrame(actor, event));
    return true;
  }

  /** Gives an app the first tab number that is free, so that a reloaded page continues its node. */
  #describeApp({ about }: TraceHeader): TraceHeader['about'] {
    const { node: app, run } = about;
    // Only the server may name the path that the page requests to open a file.
    const described = { ...about, editor: undefined, ...this.#sources?.about };
    if (typeof app !== 'string' || run === undefined) return described;
    for (let tab = 1; ; tab++) {
      const node = tab === 1 ? app : `${app}-${tab}`;
      const known = this.#hub.world[node];
      if (!known?.up || (tab === 1 && known.about.app === undefined)) return { ...described, node, app, tab };
    }
  }

  #open(about: TraceHeader['about'], already: string | undefined, connection: Connection): string {
    const { node } = about;
    if (typeof node !== 'string' || !isName(node))
      throw new SynodError('TRACE_INVALID', 'The header of a published trace must name its node.');
    // An on-demand publisher repeats its header each time it resumes.
    if (already === node && connection.waits) return node;
    if (already !== undefined) throw new SynodError('TRACE_INVALID', 'A trace must have only one header.');
    if (connection.isApp && this.#hub.world[node]?.up) {
      const taken = new SynodError('NODE_TAKEN', `The name "${node}" is already in use. Give this app another name.`);
      this.#note(node, taken);
      throw taken;
    }
    this.#connections
      .get(node)
      ?.socket.close(CLOSE.taken, 'PUBLISHER_REPLACED: another process publishes as this node.');
    this.#connections.set(node, connection);
    if (about[DELTAS_FIELD] === true) connection.socket.send(DELTAS_FRAME);
    connection.waits = about[ON_DEMAND_FIELD] === true;
    if (connection.waits && this.#hub.isWatched) connection.socket.send(encodeWatchFrame(true));
    return node;
  }

  #refuse(socket: WebSocket, node: string | undefined, error: unknown): void {
    if (node !== undefined) this.#note(node, error);
    const text = describeError(error);
    const code = isSynodError(error, 'NODE_TAKEN') ? CLOSE.taken : CLOSE.invalid;
    // A WebSocket close reason is limited to 123 bytes.
    socket.close(code, Buffer.from(text).subarray(0, 120).toString().replace(/�$/, ''));
  }

  #note(node: string, error: unknown): void {
    const note = { type: 'note', code: error instanceof SynodError ? error.code : 'TRACE_INVALID' } as const;
    this.#hub.note({ seq: 0, at: 0, node, clock: {}, ...note, text: describeError(error) });
  }
}

/** The record in a line; undefined if it is a header. @throws SynodError `TRACE_INVALID`. */
function recordIn(line: string): TraceRecord | undefined {
  try {
    if (!line.startsWith('{')) throw new TraceLineError('is not a trace record');
    return readLine(line)?.record;
  } catch (error) {
    if (!(error instanceof TraceLineError)) throw error;
    throw new SynodError('TRACE_INVALID', `A published line ${error.message}.`, { cause: error });
  }
}

/** @throws SynodError `TRACE_INVALID`, `TRACE_VERSION`. */
function headerIn(line: string): TraceHeader {
  const header = decodeTrace(line);
  assert(header.type === 'header', 'the line is a header');
  return header;
}

const misplaced = (came: string, expected: string | undefined): SynodError =>
  new SynodError('TRACE_INVALID', `Expected ${expected ?? 'a header'}, received a record of node ${came}.`);
