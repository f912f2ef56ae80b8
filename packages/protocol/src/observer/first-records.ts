import { timersOf } from '@synod/statechart/internal';
import type { TraceEvent } from '../trace/trace.ts';
import type { ObserverHost } from './host.ts';
import { timerRemainingMs } from './inspection.ts';
import { type ObservedActor, recordedContextOf, recordedStateOf, trackTimer } from './observed.ts';

// The records with which an actor enters a trace.

export function spawnRecord(
  host: ObserverHost,
  observed: ObservedActor,
  isRunning: boolean,
  input?: unknown,
): TraceEvent {
  const { address: actor, logic, parent, recorded } = observed;
  return {
    type: 'spawn',
    actor,
    protocol: logic.protocol,
    chart: logic.chart,
    state: recordedStateOf(observed, recorded),
    context: recordedContextOf(logic, recorded),
    recovered: host.system?.recovered ?? false,
    ...(parent && { parent }),
    ...(typeof input === 'object' && input !== null && { input: input as Record<string, unknown> }),
    ...host.app?.describeActor(observed.actor, actor, isRunning),
  };
}

/** Yields the records of an actor that started before the listener subscribed. */
export function* presentRecords(host: ObserverHost, observed: ObservedActor): Generator<TraceEvent> {
  observed.recorded = observed.settled = observed.actor.getSnapshot();
  observed.waiting.length = 0;
  observed.guards.rest();
  observed.isStepping = observed.isStarting = false;
  observed.actions = [];
  observed.effects = [];
  observed.timers.clear();
  yield spawnRecord(host, observed, true);
  yield* timerRecords(observed);
}

export function timerRecords(observed: ObservedActor): readonly TraceEvent[] {
  return timersOf(observed.actor).map((timer) => trackTimer(observed, timer.event, timerRemainingMs(timer), timer.id));
}
