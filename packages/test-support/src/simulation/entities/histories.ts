import type { HistoryRecord } from '@synod/entities';
import type { Callers } from './callers.ts';
import type { Instance } from './fleet.ts';
import { bounceOf, callerFor, type Journal } from './machine.ts';
import { isTransient } from './oracle.ts';

const ONCE = 'a history has each step once';

/** The kind of record for each prefix of a note. */
const KINDS: Readonly<Record<string, string>> = { n: 'event', timer: 'timer', message: 'message', job: 'result' };

/** Compares an entity's stored history with its journal, and with the answers to callers. */
export async function checkStoredHistory(callers: Callers, id: string): Promise<void> {
  const { fleet } = callers;
  const { world, app } = fleet;
  const read = () => callers.succeeds('a read succeeds', callers.read(id));
  const readRecords = (instance: Instance) =>
    callers.call(instance, async () => {
      const all: HistoryRecord[] = [];
      for await (const record of fleet.entity(instance, id).history()) all.push(record);
      return all;
    });
  const before = await read();
  const records = (await callers.succeeds('a history is read', readRecords, fleet.nodes)) ?? [];
  if (before?.revision !== (await read())?.revision) return;
  if (!before) return world.check('delete removes the history', records.length > 0 && `${id} has records`);

  const first = records[0];
  const last = records.at(-1);
  const hasExpired = first?.kind === 'start' && app.has('short history');
  if (hasExpired) world.count('expired history');
  world.check(ONCE, !hasExpired && first?.kind !== 'created' && `${id} begins with ${first?.kind}`);
  for (const [at, record] of records.slice(1).entries()) {
    const problem = stepProblem(records[at] as HistoryRecord, record);
    world.check(ONCE, problem && `record ${record.sequence} of ${id} (${record.kind}) ${problem}`);
    world.count(`record: ${record.kind}`);
  }
  const [recorded, current] = [last?.context, before.context].map((each?: Journal) => `${each?.life}: ${each?.notes}`);
  world.check(ONCE, recorded !== current && `${id} is ${current}, and its history ends with ${recorded}`);

  for (const { to, note, write } of callers.refusals) {
    if (to !== id) continue;
    const { length } = records.filter(({ event, outcome }) => event?.note === note && outcome?.taken === false);
    const least = write.acknowledgedAt && !hasExpired && !isTransient(id) ? 1 : 0;
    const isWrong = length < least || length > Math.min(1, write.open);
    world.check('a history has each refusal once', isWrong && `${id} has ${note} ${length} times`);
  }
}

function stepProblem(previous: HistoryRecord, record: HistoryRecord): string | false {
  const { kind, sequence, revision, context, by, sender } = record;
  if (kind === 'start' || kind === 'created' || sequence !== previous.sequence + 1 || revision < previous.revision)
    return `follows record ${previous.sequence}`;
  const note = noteOf(previous.context, record);
  if (`${context.notes}` !== `${previous.context.notes.concat(note ?? [])}`)
    return `ends with ${context.notes.slice(-3)}, but adds ${note ?? 'nothing'} to ${previous.context.notes.slice(-3)}`;
  const expected = note && KINDS[note.replace(/\d+$/, '')];
  if (!expected) return false;
  const isRight = kind === expected && by === (kind === 'event' ? callerFor(note) : undefined);
  return (!isRight || !sender === (kind === 'message')) && `has ${note} by ${by} from ${sender?.id}`;
}

/** The note that a record's event appends to a journal. */
function noteOf({ jobs }: Journal, { kind, event, outcome }: HistoryRecord): string | undefined {
  if (!event || !outcome?.taken) return undefined;
  if (kind === 'result') return jobs[0]?.note;
  return event.type === 'entity.undelivered' ? bounceOf(event.event.task.note) : event.task?.note;
}
