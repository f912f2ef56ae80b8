import { checkOptions } from '@synod/protocol/internal';
import fc from 'fast-check';
import type { AnyStateMachine } from 'xstate';
import { validateClients } from '../concurrent/runs.ts';
import { RunSeries } from '../conformance/run-series.ts';
import { runPaced } from '../explore/pace.ts';
import { startingFrom, startNotes } from '../explore/starting-point.ts';
import { possibleInputs } from '../explore/stimuli.ts';
import { withCallersFor } from '../payloads/callers/callers.ts';
import { createPayloads } from '../payloads/create.ts';
import { forModel, metaTestNotes, runsMetaTests } from '../play/assertions.ts';
import { validateProperties } from '../properties/monitor.ts';
import type { MachineViolation } from '../properties/property.ts';
import type { StimulusScript } from '../search/near-misses.ts';
import type { TestSubject } from '../steps/subject.ts';
import { toAppSubject, toTestSubject } from '../world/subject.ts';
import { type WalkCommands, walkArbitrary } from './draw.ts';
import type { ExploreControl, ExploreOptions, ExploreResult, PropertyFailure } from './explored.ts';
import { findOpenings, isGuided, openingOf } from './openings.ts';
import { PropertyWalkRunner } from './runs.ts';
import { shrinkViolation } from './shrink.ts';
import { exploreSystem } from './system-runs.ts';
import type { PropertyWalkOptions } from './walk.ts';

/** How many runs are drawn at once. */
const BATCH_SIZE = 50;

export const EXPLORE_OPTIONS = `adapter clients deadlineMs errors from length path payloads properties real roundTrip
  runs seed values`;

/**
 * Checks a machine's properties on random runs, and shrinks one failing run for each violated property. The result is deterministic.
 * With `adapter`, it also compares a real system with the machine.
 * @throws SynodError `PROPERTY_INVALID`, `PROPERTY_THREW`, `CONTEXT_GROWS`, or an error from starting the machine or from `createPayloads`.
 */
export async function explore(
  machine: AnyStateMachine | TestSubject,
  options: ExploreOptions = {},
  control: ExploreControl = {},
): Promise<ExploreResult> {
  checkOptions('explore', options, EXPLORE_OPTIONS);
  checkOptions('explore', control, 'onProgress signal');
  const { runs = 100, seed = 1, errors = true } = options;
  validateClients(options);
  const subject = options.adapter ? toTestSubject(machine) : toAppSubject(machine);
  const supplied = options.payloads ?? createPayloads(subject.machine, { seed, ...options.values });
  const values = withCallersFor(validateProperties(options.properties ?? []), subject.machine, supplied);
  const { adapter: given, from, clients: _, ...ofModel } = options;
  const adapter = given && forModel(given, subject.machine);
  const unrun = metaTestNotes(subject.machine);
  const payloads = startingFrom(from, subject, values);
  const added = startNotes(from, subject, values);
  if (adapter) {
    const checksModel = options.properties?.length || options.errors || options.roundTrip || options.real;
    const model = await explore(
      subject,
      { errors: false, roundTrip: false, ...ofModel, payloads, runs: checksModel ? runs : 0 },
      control,
    );
    const system = await RunSeries.during((series) =>
      exploreSystem(subject, { ...options, adapter, payloads }, control, series),
    );
    const failures = [...system.failures, ...model.failures];
    return {
      ...model,
      ...system,
      notes: [
        ...model.notes.filter((note) => !(unrun.includes(note) && runsMetaTests(adapter))),
        ...added,
        ...system.notes,
      ],
      failures,
      ...(failures[0] && { failure: failures[0] }),
    };
  }
  const settings = { subject, payloads, properties: validateProperties(options.properties ?? []), errors };
  const result = await runPaced(takeRuns(settings, { ...options, runs, seed }, control), control.onProgress);
  return { ...result, notes: [...result.notes, ...unrun, ...added] };
}

function* takeRuns(
  settings: PropertyWalkOptions,
  options: ExploreOptions & { runs: number; seed: number },
  { signal }: ExploreControl,
) {
  const { runs, seed, length = 50, path = '' } = options;
  const arbitrary = walkArbitrary(possibleInputs(settings.subject, settings.payloads), length);
  const from = Number(path.split(':')[0]);
  const taken = new PropertyWalkRunner(settings, options, from);
  let batch: [unknown, WalkCommands][] = [];
  const search = findOpenings(settings, length, signal);
  let openings: readonly StimulusScript[] | undefined;
  for (let run = 0; run < runs && !taken.isHalted && !signal?.aborted; run++) {
    const numRuns = Math.min(BATCH_SIZE, runs - run);
    if (batch.length === 0) batch = fc.sample(fc.tuple(...arbitrary), { numRuns, seed, path: String(from + run) });
    while (!openings && isGuided(from + run)) {
      const { done, value } = search.next();
      if (done) openings = value;
      else yield taken.progress(runs);
    }
    const drawn = batch.shift() as [unknown, WalkCommands];
    const opening = openings && openingOf(openings, seed, from + run);
    // A path that Synod 0.4 or earlier has reported names a run without an opening.
    if (opening && run === 0) taken.take(from, ...drawn);
    taken.take(from + run, ...drawn, opening);
    yield taken.progress(runs);
  }
  const failures: PropertyFailure[] = [];
  for (const first of taken.broken) {
    yield { ...taken.progress(runs), shortening: first.broken.property };
    failures.push(shrinkViolation(first, settings, signal?.aborted ? undefined : { arbitrary, seed }));
  }
  const [failure] = failures.sort(byPriority);
  return { seed, ...taken.summary(runs), ...(failure && { failure }), failures };
}

/** These failures are listed last: errors may come from unrealistic values, and few machines are ever persisted. */
const LOW_PRIORITY: readonly MachineViolation['kind'][] = ['error', 'loop', 'real', 'roundTrip'];

const byPriority = (a: PropertyFailure, b: PropertyFailure): number =>
  LOW_PRIORITY.indexOf(a.kind) - LOW_PRIORITY.indexOf(b.kind) || a.steps.length - b.steps.length;
