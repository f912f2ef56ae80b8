import type { TraceRecord } from '@synod/protocol';
import type { ActionPlace } from '@synod/protocol/internal/trace';
import { activeStates } from '../chart/active.ts';
import type { TraceStore } from '../store/trace-store.ts';
import { isKnownToDiffer } from '../values/tree.ts';
import { ownersOf } from './actions.ts';
import { type AppLogEntry, isAppEvent, type LoggedRun } from './log.ts';
import type { Microstep } from './microsteps.ts';

export type SpawnRecord = Extract<TraceRecord, { readonly type: 'spawn' }>;

/** Searches a run's records backwards. A search ends where records are missing. */
export class RunSteps {
  readonly trace: TraceStore;
  readonly run: LoggedRun;
  readonly #starts = new Map<string, { readonly until: number; readonly index: number | undefined }>();

  constructor(trace: TraceStore, run: LoggedRun) {
    this.trace = trace;
    this.run = run;
  }

  /** The first index from which no record is missing up to `index`. */
  knownFrom(index: number): number {
    const gap = this.trace.gaps.findLast((each) => each.index <= index);
    return Math.max(this.trace.first, this.run.entries[0]?.index ?? index, gap?.index ?? 0);
  }

  /** The index of the last record before `index` that fits. */
  before(index: number, fits: (at: number) => boolean): number | undefined {
    for (let at = index - 1, first = this.knownFrom(index); at >= first; at--) {
      if (fits(at)) return at;
      if (this.trace.kind(at) !== 'note' || this.trace.node(at) !== this.run.node) continue;
      if (this.trace.label(at) === 'TRACE_SKIPPED') break;
    }
    return undefined;
  }

  /** Whether a record begins a step: it receives an event, or starts an actor. */
  isStep = (at: number): boolean => this.trace.kind(at) === 'receive' || this.trace.kind(at) === 'spawn';

  /** The index of the record of an actor's latest start, up to `until`. */
  startIndexOf(actor: string, until: number): number | undefined {
    const known = this.#starts.get(actor);
    if (known?.index !== undefined && known.index <= until && until <= known.until) return known.index;
    const index = this.before(until + 1, (at) => this.trace.kind(at) === 'spawn' && this.trace.actor(at) === actor);
    this.#starts.set(actor, { until, index });
    return index;
  }

  startOf(actor: string, until: number): SpawnRecord | undefined {
    const index = this.startIndexOf(actor, until);
    return index === undefined ? undefined : (this.trace.record(index) as SpawnRecord);
  }

  /** The address of the actor from whose snapshot the record `index` starts another one, as a hot update does. */
  predecessorAt(index: number): string | undefined {
    const start = this.trace.peekRecord(index);
    if (start.type !== 'spawn' || !start.resumed) return undefined;
    const actorsAt = (at: number) => this.trace.systemAt(at)[this.run.node]?.actors ?? {};
    const after = actorsAt(index + 1);
    return Object.values(actorsAt(index)).find(
      ({ address, phase, protocol, context, replacedBy }) =>
        protocol === start.protocol &&
        (address === start.actor ? phase === 'stopped' : !replacedBy && after[address]?.replacedBy === start.actor) &&
        !isKnownToDiffer(context, start.context),
    )?.address;
  }

  /** The entry of the log that begins with a record. */
  entryAt(index: number | undefined): AppLogEntry | undefined {
    return index === undefined ? undefined : this.run.entries.findLast((entry) => entry.index === index);
  }

  /** The places of the code that a step ran, or some of its microsteps. */
  placesOf(step: AppLogEntry, microsteps?: readonly Microstep[]): readonly ActionPlace[] {
    const { chart, state, places } = this.startOf(step.actor, step.index) ?? {};
    if (!chart || !Array.isArray(places)) return [];
    const ran = isAppEvent(step) ? (microsteps ?? step.microsteps) : [];
    const enqueued = ran.flatMap((microstep) => microstep.enqueued ?? []).flatMap((action) => action.places ?? []);
    const owners = isAppEvent(step)
      ? ran.flatMap((microstep) => ownersOf(chart, microstep))
      : ['', ...activeStates(chart, state).map((id) => `${id}#entry`)];
    const declared = [...new Set(owners)].flatMap((owner) => places.filter((place) => place.owner === owner));
    // An action may have been enqueued several times.
    return [...new Map([...declared, ...enqueued].map((place) => [JSON.stringify(place), place])).values()];
  }
}
