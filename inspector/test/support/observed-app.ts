import { decodeTrace, type TraceRecord } from '@synod/protocol';
import { asInspectionEvent } from '@synod/protocol/internal/observer';
import { type ActorOptions, type AnyActorRef, type AnyStateMachine, createActor } from 'xstate';
import { AppObserver } from '../../src/record/observer.ts';
import type { RecordingOptions } from '../../src/record/options.ts';

/** Starts a machine and collects its records, as they are after a trip through a trace file. */
export function observeApp(
  machine: AnyStateMachine,
  options: RecordingOptions = {},
  actorOptions: ActorOptions<AnyStateMachine> = {},
) {
  const observer = new AppObserver('app');
  const records: TraceRecord[] = [];
  observer.subscribe((record) => records.push(decodeTrace(JSON.stringify(record)) as TraceRecord));
  const actor: AnyActorRef = createActor(machine, {
    ...actorOptions,
    inspect: (event) => observer.next(asInspectionEvent(event), options),
  });
  actor.subscribe({ error: () => {} });
  actor.start();
  const last = <T extends TraceRecord['type']>(type: T) =>
    records.findLast((record) => record.type === type) as TraceRecord & { type: T };
  return { actor, observer, records, last };
}
