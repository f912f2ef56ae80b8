import { type Address, actorOf, type Envelope, type Message } from '@synod/protocol';
import type { VectorTimestamp } from '@synod/protocol/internal/define';
import { isAskName } from '../asks.ts';
import type { Cell } from '../cell.ts';
import type { RecordedActor } from '../cells/recorded-actor.ts';
import type { InFlight, SystemSnapshot } from './system-snapshot.ts';

/** One node's part of a system snapshot. */
export interface NodePart {
  readonly clock: VectorTimestamp;
  readonly actors: Readonly<Record<Address, RecordedActor>>;
  /** Messages in mailboxes. */
  readonly waiting: readonly InFlight[];
  /** Messages that wait for the disk. */
  readonly unsent: readonly InFlight[];
}

/** An in-flight message, as the snapshot protocol records it in a channel's state. */
export interface RecordedMessage extends InFlight, Message {
  readonly type: 'Passed';
}

export const recordedMessage = ({ from, to, message }: Envelope): RecordedMessage => ({
  type: 'Passed',
  from,
  to,
  message,
});

/** Replies to `ask` are left out of a snapshot, because their callers do not survive a restore. */
const isLasting = ({ to }: InFlight): boolean => !isAskName(actorOf(to));

/** @throws SynodError `SNAPSHOT_REFUSED`, `NOT_SERIALISABLE`. */
export function recordNode(cells: Iterable<Cell>, clock: VectorTimestamp): NodePart {
  const actors: Record<Address, RecordedActor> = {};
  const waiting: InFlight[] = [];
  const unsent: InFlight[] = [];
  for (const cell of cells) {
    const record = cell.record();
    const { address: from } = cell;
    actors[from] = record.actor;
    waiting.push(...record.waiting.map(({ from: sender, to, message }) => ({ from: sender, to, message })));
    unsent.push(...record.unsent.map(({ to, message }) => ({ from, to, message })));
  }
  return { clock, actors, waiting, unsent: unsent.filter(isLasting) };
}

/** A node's part, with the messages that were in flight to that node. */
export interface NodePartWithMessages extends NodePart {
  readonly channels: readonly InFlight[];
}

export function joinSnapshotParts(id: string, parts: ReadonlyMap<string, NodePartWithMessages>): SystemSnapshot {
  const all = [...parts.values()];
  return {
    id,
    actors: Object.assign({}, ...all.map(({ actors }) => actors)),
    // Preserve the sending order: messages in mailboxes, then those in flight, then those not yet sent.
    messages: [
      ...all.flatMap(({ waiting }) => waiting),
      ...all.flatMap(({ channels }) => channels),
      ...all.flatMap(({ unsent }) => unsent),
    ],
    cut: Object.fromEntries(Array.from(parts, ([node, { clock }]) => [node, clock])),
  };
}
