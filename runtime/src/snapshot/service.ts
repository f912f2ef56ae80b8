import {
  type Address,
  actorOf,
  address,
  assert,
  type Envelope,
  isSynodError,
  type Message,
  nodeOf,
  type SynodError,
} from '@synod/protocol';
import type { VectorTimestamp } from '@synod/protocol/internal/define';
import type { ChannelMessage, SnapshotEvent, SnapshotRecipe, SnapshotRequest } from '@synod/protocol/internal/host';
import { checkOptions } from '@synod/statechart/internal';
import * as v from 'valibot';
import type { Cell } from '../cell.ts';
import type { Clock, Timer } from '../clock.ts';
import type { ClusterHandle } from '../cluster/cluster.ts';
import { systemStoppedError } from '../system-errors.ts';
import { SYSTEM_ACTOR } from '../watches.ts';
import { SnapshotCollector } from './collector.ts';
import { partMessageSchema, type SnapshotPartMessage } from './control.ts';
import { snapshotRefusedError, snapshotTimedOutError } from './errors.ts';
import { type NodePart, type RecordedMessage, recordedMessage, recordNode } from './node-part.ts';
import { encodeValue, type SystemSnapshot } from './system-snapshot.ts';

/** The size of a chunk in bytes: small enough to fit in a frame and not to delay other messages. */
const CHUNK_BYTES = 64 * 1024;

/** Maximum duration of a snapshot. After it, a node discards its recorded part, in case the initiator has died. */
const LONGEST_MS = 600_000;

export interface SnapshotOptions {
  /** Milliseconds until the snapshot fails with `SNAPSHOT_TIMEOUT`; at most 600,000. Default 10,000. */
  readonly timeoutMs?: number;
}

export interface SnapshotHost {
  readonly node: string;
  /** Identifies this incarnation of the node. */
  readonly incarnationId: string;
  readonly clock: Clock;
  readonly recipe: SnapshotRecipe;
  readonly cells: ReadonlyMap<string, Cell>;
  /** The system's internal actors, which snapshots exclude. */
  readonly services: ReadonlySet<string>;
  readonly tracer: { readonly clock: VectorTimestamp };
  /** Undefined without membership. */
  cluster(): Pick<ClusterHandle, 'members'> | undefined;
  /** Sends from the node's `system` address. */
  send(to: Address, message: Message): void;
  warn(code: string, text: string): void;
}

/** This node's recorded part of a snapshot. */
interface LocalPart {
  part: NodePart | undefined;
  /** The complete part, encoded for the initiator. */
  bytes: Uint8Array | undefined;
  readonly expiry: Timer;
}

/**
 * Initiates system snapshots, and records this node's part of every snapshot. The snapshot protocol decides when to
 * record.
 */
export class SnapshotService {
  readonly #host: SnapshotHost;
  readonly #collectors = new Map<string, SnapshotCollector>();
  readonly #own = new Map<string, LocalPart>();
  /** Snapshots for which channels are being recorded. */
  readonly #open = new Set<string>();
  #count = 0;

  constructor(host: SnapshotHost) {
    this.#host = host;
  }

  async take(options: SnapshotOptions = {}): Promise<SystemSnapshot> {
    checkOptions('snapshot', options, 'timeoutMs');
    const { timeoutMs = 10_000 } = options;
    assert(timeoutMs > 0 && timeoutMs <= LONGEST_MS, `timeoutMs is above 0 and at most ${LONGEST_MS}`);
    const { node, incarnationId, clock, recipe } = this.#host;
    const collector = new SnapshotCollector(`${node}/${incarnationId}/${++this.#count}`, this.#nodes());
    const { id, nodes } = collector;
    collector.hear(node);
    this.#collectors.set(id, collector);
    collector.timer = clock.setTimer(
      () => collector.fail(snapshotTimedOutError(timeoutMs, collector.missing)),
      timeoutMs,
    );
    const members = nodes.map((each) => address(recipe.name, each));
    // Defer the start, so that no actor is recorded in the middle of a step.
    queueMicrotask(() => this.#request({ type: 'snapshot.begin', snapshot: id, members }));
    try {
      return await collector.result;
    } finally {
      collector.timer.cancel();
      this.#collectors.delete(id);
      for (const other of nodes) if (other !== node) this.#sendControl(other, { type: 'SnapshotOver', snapshot: id });
      this.#forget(id);
    }
  }

  /** Called when a message from another node has reached a mailbox, before its actor handles it. */
  arrived(envelope: Envelope): void {
    if (actorOf(envelope.to) === this.#host.recipe.name)
      for (const collector of this.#collectors.values()) collector.hear(nodeOf(envelope.from));
    if (this.#open.size === 0 || !this.#isRecorded(actorOf(envelope.to))) return;
    const peer = address(this.#host.recipe.name, nodeOf(envelope.from));
    this.#request({ type: 'snapshot.message', peer, message: recordedMessage(envelope) });
  }

  /** Handles an event of the snapshot protocol. */
  emitted(event: SnapshotEvent): void {
    if (event.type === 'recording') this.#record(event.snapshot);
    else if (event.type === 'recorded') this.#complete(event.snapshot, event.messages);
  }

  /** Handles a control message from another node. Returns false for other messages. */
  receive(from: Address, message: Message): boolean {
    if (actorOf(from) !== SYSTEM_ACTOR) return false;
    const parsed = v.safeParse(partMessageSchema, message);
    if (!parsed.success) return false;
    // Defer the handling, so that the trace shows the delivery before its consequences.
    queueMicrotask(() => this.#handleControl(nodeOf(from), parsed.output));
    return true;
  }

  #handleControl(node: string, output: SnapshotPartMessage): void {
    const { snapshot } = output;
    const collector = this.#collectors.get(snapshot);
    if (output.type === 'SnapshotPart') {
      const offset = collector?.take(node, output);
      if (offset !== undefined) this.#sendControl(node, { type: 'SnapshotRead', snapshot, offset });
    } else if (output.type === 'SnapshotRefused') {
      if (collector?.nodes.includes(node)) collector.fail(snapshotRefusedError(node, output.code, output.text));
    } else if (node === initiatorOf(snapshot)) {
      if (output.type === 'SnapshotOver') this.#forget(snapshot);
      else this.#send(snapshot, output.offset);
    }
  }

  close(): void {
    for (const collector of this.#collectors.values()) collector.fail(systemStoppedError());
    for (const { expiry } of this.#own.values()) expiry.cancel();
    this.#own.clear();
    this.#open.clear();
  }

  #isRecorded(actor: string): boolean {
    return this.#host.cells.has(actor) && !this.#host.services.has(actor);
  }

  /** The nodes that take part. */
  #nodes(): readonly string[] {
    const { node, recipe, cluster } = this.#host;
    const others = cluster()?.members.map((member) => member.node) ?? recipe.nodes;
    return [...new Set([node, ...others])].sort();
  }

  #record(snapshot: string): void {
    // Only a participating node may read the actors' state.
    if (!this.#nodes().includes(initiatorOf(snapshot))) return queueMicrotask(() => this.#forget(snapshot));
    const { clock, cells, tracer } = this.#host;
    const expiry = clock.setTimer(() => this.#forget(snapshot), LONGEST_MS);
    const own: LocalPart = { part: undefined, bytes: undefined, expiry };
    this.#own.set(snapshot, own);
    this.#open.add(snapshot);
    this.#trying(snapshot, () => {
      const recorded = [...cells].filter(([name]) => this.#isRecorded(name));
      own.part = recordNode(
        recorded.map(([, cell]) => cell),
        tracer.clock,
      );
    });
  }

  #complete(snapshot: string, messages: readonly ChannelMessage[]): void {
    this.#open.delete(snapshot);
    const own = this.#own.get(snapshot);
    if (!own?.part) return;
    const channels = messages.map(({ message }) => {
      const { from, to, message: inner } = message as RecordedMessage;
      return { from, to, message: inner };
    });
    this.#trying(snapshot, () => {
      own.bytes = encodeValue({ ...own.part, channels }, 'snapshot');
      own.part = undefined;
      this.#send(snapshot, 0);
    });
  }

  /** Runs `record`, and reports a coded error to the snapshot's initiator. */
  #trying(snapshot: string, record: () => void): void {
    try {
      record();
    } catch (error) {
      if (!isSynodError(error)) throw error;
      this.#refuse(snapshot, error);
    }
  }

  #refuse(snapshot: string, { code, message }: SynodError): void {
    const { node } = this.#host;
    const text = message.slice(0, 2_000);
    const initiator = initiatorOf(snapshot);
    if (initiator === node) this.#collectors.get(snapshot)?.fail(snapshotRefusedError(node, code, text));
    else this.#sendControl(initiator, { type: 'SnapshotRefused', snapshot, code, text });
  }

  #send(snapshot: string, offset: number): void {
    const bytes = this.#own.get(snapshot)?.bytes;
    if (!bytes) return;
    const { node } = this.#host;
    const size = bytes.length;
    if (initiatorOf(snapshot) === node) this.#collectors.get(snapshot)?.take(node, { offset, size, bytes });
    else {
      const piece = new Uint8Array(bytes.subarray(offset, offset + CHUNK_BYTES));
      this.#sendControl(initiatorOf(snapshot), { type: 'SnapshotPart', snapshot, offset, size, bytes: piece });
    }
  }

  #forget(snapshot: string): void {
    this.#own.get(snapshot)?.expiry.cancel();
    this.#own.delete(snapshot);
    this.#open.delete(snapshot);
    this.#request({ type: 'snapshot.end', snapshot });
  }

  #request(request: SnapshotRequest): void {
    const { node, recipe, cells, send } = this.#host;
    if (cells.has(recipe.name)) send(address(recipe.name, node), request);
  }

  #sendControl(node: string, message: SnapshotPartMessage): void {
    this.#host.send(address(SYSTEM_ACTOR, node), message);
  }
}

/** Extracts the initiating node from a snapshot's id. */
const initiatorOf = (snapshot: string): string => snapshot.split('/')[0] ?? '';
