import { actorOf, type TraceRecord } from '@synod/protocol';
import { isStatusChart } from '@synod/protocol/internal/observer';

export type SpawnRecord = Extract<TraceRecord, { readonly type: 'spawn' }>;

/** One actor from its start to its end. A later actor may have the same address. */
export interface ReplayedActor {
  readonly spawn: SpawnRecord;
  readonly name: string;
  readonly parent: ReplayedActor | undefined;
  /** The index of its `spawn` record, and of its root's. */
  readonly index: number;
  readonly rootIndex: number;
  readonly isMachine: boolean;
}

export interface ActorRecord {
  readonly record: TraceRecord;
  readonly index: number;
  readonly actor: ReplayedActor;
  /** Whether the test must trigger this record. The machines trigger all others themselves. */
  readonly isStimulus: boolean;
  /** The type of a machine's event that waited behind this external one in the mailbox. */
  readonly aheadOf?: string;
}

/** Returns the records of the root actor to which the record at `index` belongs, and of its descendants. */
export function recordsOfActorTree(records: readonly TraceRecord[], index: number): readonly ActorRecord[] {
  const actors = new Map<string | undefined, ReplayedActor>();
  const all: ActorRecord[] = [];
  for (const [at, record] of records.entries()) {
    if (record.type === 'spawn') {
      const parent = actors.get(record.parent);
      const name = record.identity?.name ?? actorOf(record.actor);
      const isMachine = !isStatusChart(record.chart);
      actors.set(record.actor, {
        spawn: record,
        name,
        parent,
        index: at,
        rootIndex: parent?.rootIndex ?? at,
        isMachine,
      });
    }
    const actor = actors.get(record.type === 'drop' ? record.to : 'actor' in record ? record.actor : undefined);
    const sender = 'from' in record ? actors.get(record.from) : undefined;
    const isWaiting = record.type === 'drop' && record.reason === 'not-started';
    if (actor && !isWaiting) all.push({ record, index: at, actor, isStimulus: isStimulus(record, actor, sender) });
  }
  const rootIndex = all.find((each) => each.index === index)?.actor.rootIndex;
  return all.filter(({ actor }) => actor.rootIndex === rootIndex);
}

function isStimulus(record: TraceRecord, actor: ReplayedActor, sender: ReplayedActor | undefined): boolean {
  if (record.type === 'timer.fired') return true;
  if (record.type === 'stop') return !actor.parent;
  if (record.type !== 'receive' && record.type !== 'drop') return false;
  const type = record.event?.type ?? '';
  if ('fromSelf' in record || type.startsWith('xstate.after.')) return false;
  if (sender?.rootIndex !== actor.rootIndex) return true;
  if (sender.isMachine) return false;
  // A callback's error has no event of its own that the test could repeat.
  return sender.spawn.protocol === 'callback' || !/^xstate\.(done|error|snapshot)\./.test(type);
}
