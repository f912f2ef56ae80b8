import { type Address, type HostInput, rulesFor } from '@synod/protocol';
import type { ChannelMessage, SnapshotEvent } from '@synod/protocol/internal/host';
import type { Marker, ProcessEvent, Transfer } from './messages.ts';

/** A process's recording for one snapshot. */
export interface SnapshotRecording<TState = unknown> {
  /** The process's own state. */
  readonly state: TState;
  /** The processes whose marker has not arrived yet. Their messages are recorded as channel state. */
  readonly open: readonly Address[];
  /** The messages that were in the channels to this process, in the order of their arrival. */
  readonly messages: readonly ChannelMessage[];
}

export interface RecorderContext<TState = unknown> {
  readonly self: Address;
  /** The state of the computation that is recorded. Null if the host records it. */
  readonly state: TState;
  /** Recordings by snapshot id. */
  readonly recordings: Readonly<Record<string, SnapshotRecording<TState>>>;
  /** The ids of recently ended snapshots, kept so that a late marker does not restart them. */
  readonly ended: readonly string[];
}

export const { types, guard, act } = rulesFor<{
  context: RecorderContext;
  event: ProcessEvent;
  input: HostInput;
  message: Marker | Transfer;
  emitted: SnapshotEvent;
}>();

const REMEMBERED = 100;

const complete = (snapshot: string, { open, messages }: SnapshotRecording) =>
  open.length === 0 ? [{ type: 'recorded', snapshot, messages } as const] : [];

const isOpen = ({ open }: SnapshotRecording): boolean => open.length > 0;

export const guards = {
  isRecording: guard(({ recordings }) => Object.values(recordings).some(isOpen)),
  isComplete: guard(({ recordings }) => !Object.values(recordings).some(isOpen)),
  isOver: guard(['snapshot.begin', 'Marker'], ({ ended }, { snapshot }) => ended.includes(snapshot)),
  isNew: guard(['snapshot.begin', 'Marker'], ({ recordings }, { snapshot }) => !Object.hasOwn(recordings, snapshot)),
};

export const actions = {
  /**
   * Marker-sending rule, and the first half of the marker-receiving rule:
   * the channel on which the first marker came is empty.
   */
  record: act(['snapshot.begin', 'Marker'], ({ self, state, recordings }, { snapshot, members, from }) => {
    const others = members.filter((member) => member !== self);
    const recording = { state, open: others.filter((other) => other !== from), messages: [] };
    return {
      change: { recordings: { ...recordings, [snapshot]: recording } },
      send: { to: others, message: { type: 'Marker', snapshot, members: [...members] } },
      emit: [{ type: 'recording', snapshot, members }, ...complete(snapshot, recording)],
    };
  }),
  /**
   * Second half of the marker-receiving rule: the channel's state is the messages received since the process recorded
   * its own state.
   */
  close: act('Marker', ({ recordings }, { snapshot, from }) => {
    const recording = recordings[snapshot];
    if (!recording?.open.includes(from)) return {};
    const closed = { ...recording, open: recording.open.filter((other) => other !== from) };
    return { change: { recordings: { ...recordings, [snapshot]: closed } }, emit: complete(snapshot, closed) };
  }),
  keep: act('snapshot.message', ({ recordings }, { peer, message }) => {
    const kept = Object.entries(recordings).map(([snapshot, recording]) => {
      if (!recording.open.includes(peer)) return [snapshot, recording];
      return [snapshot, { ...recording, messages: [...recording.messages, { peer, message }] }];
    });
    return { change: { recordings: Object.fromEntries(kept) } };
  }),
  end: act('snapshot.end', ({ recordings, ended }, { snapshot }) => {
    const { [snapshot]: _, ...rest } = recordings;
    return { change: { recordings: rest, ended: [...ended, snapshot].slice(-REMEMBERED) } };
  }),
};

/** The snapshot transitions, which are independent of the process's computation. */
export const recorderTransitions = {
  'snapshot.begin': [{ guard: 'isOver' }, { guard: 'isNew', actions: 'record' }],
  Marker: [{ guard: 'isOver' }, { guard: 'isNew', actions: 'record' }, { actions: 'close' }],
  'snapshot.message': { guard: 'isRecording', actions: 'keep' },
  'snapshot.end': { actions: 'end' },
} as const;

export const recorderStates = {
  idle: { always: { guard: 'isRecording', target: 'recording' } },
  recording: { always: { guard: 'isComplete', target: 'idle' } },
} as const;
