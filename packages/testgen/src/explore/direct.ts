import type { ActorPath, TestCase } from '../steps/test-case.ts';
import type { CoverageTracker } from '../targets/tracker.ts';

/** For each child machine, the event types that tests send directly to it, as a UI component would. */
export type DirectChildEvents = ReadonlyMap<ActorPath, ReadonlySet<string>>;

export const NO_CHILD_EVENTS: DirectChildEvents = new Map();

/** A pseudo event type that makes the child machine fail, as if one of its actions had thrown. */
export const CHILD_FAILURE_EVENT_TYPE = 'xstate.error';

/**
 * Returns the events for the untaken transitions of child machines,
 * and failures for their parents' untaken `onError` transitions.
 */
export const missingChildEvents = (coverage: CoverageTracker): DirectChildEvents =>
  byChild(
    coverage.missed.flatMap(({ actor, transition: { kind, event } }) => {
      const [, id] = /^xstate\.error\.actor\.(.+)$/.exec(event) ?? [];
      if (id === undefined) return kind === 'event' ? [[actor, event]] : [];
      const child = actor === '' ? id : `${actor}/${id}`;
      return coverage.indexOf(child) ? [[child, CHILD_FAILURE_EVENT_TYPE]] : [];
    }),
  );

/** Returns the event types that these tests send directly to child machines. */
export const childEventsSentIn = (tests: readonly TestCase[]): DirectChildEvents =>
  byChild(
    tests
      .flatMap(({ steps }) => steps)
      .flatMap((step) => {
        if ('fail' in step) return [[step.fail, CHILD_FAILURE_EVENT_TYPE]];
        return 'send' in step ? [[step.to ?? '', step.send.type]] : [];
      }),
  );

function byChild(events: readonly (readonly [to: ActorPath, type: string])[]): DirectChildEvents {
  const direct = new Map<ActorPath, Set<string>>();
  for (const [to, type] of events) if (to !== '') direct.set(to, (direct.get(to) ?? new Set<string>()).add(type));
  return direct;
}
