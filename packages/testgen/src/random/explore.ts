import { checkOptions } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { validateClients } from '../concurrent/runs.ts';
import { RunSeries } from '../conformance/run-series.ts';
import { runPaced } from '../explore/pace.ts';
import { startingFrom, startNotes } from '../explore/starting-point.ts';
import { withCallersFor } from '../payloads/callers/callers.ts';
import { createPayloads, withThrowingSamples } from '../payloads/create.ts';
import { forModel, metaTestNotes, runsMetaTests } from '../play/assertions.ts';
import { validateProperties } from '../properties/monitor.ts';
import type { TestSubject } from '../steps/subject.ts';
import { toAppSubject, toTestSubject, withEventOrder } from '../world/subject.ts';
import type { ExploreControl, ExploreOptions, ExploreResult } from './explored.ts';
import { takeRuns } from './runs.ts';
import { exploreSystem } from './system-runs.ts';

export const EXPLORE_OPTIONS = `adapter clients deadlineMs errors from length path payloads properties real roundTrip
  runs seed values`;

/**
 * Checks a machine's properties on random runs, and shrinks one failing run for each violated property.
 * The result is deterministic. With `adapter`, it also compares a real system with the machine.
 * @throws SynodError `PROPERTY_INVALID`, `PROPERTY_THREW`, `CONTEXT_GROWS`, or an error from starting the machine or
 * from `createPayloads`.
 */
export async function explore(
  machine: AnyStateMachine | TestSubject,
  options: ExploreOptions = {},
  control: ExploreControl = {},
): Promise<ExploreResult> {
  checkOptions('explore', options, EXPLORE_OPTIONS);
  checkOptions('explore', control, 'onProgress signal');
  const { runs = 100, seed = 1, errors = true, real = false, roundTrip = true } = options;
  validateClients(options);
  const plain = options.adapter ? toTestSubject(machine) : toAppSubject(machine);
  const supplied = options.payloads ?? createPayloads(plain.machine, { seed, ...options.values });
  const subject = withEventOrder(plain, supplied);
  const properties = validateProperties(options.properties ?? []);
  const values = withCallersFor(properties, subject.machine, supplied);
  const { adapter: given, from, clients: _, ...ofModel } = options;
  const adapter = given && forModel(given, subject.machine);
  const unrun = metaTestNotes(subject.machine);
  const payloads = startingFrom(from, subject, values);
  const added = startNotes(from, subject, values);
  if (adapter) {
    const checksModel = properties.length > 0 || options.errors || options.roundTrip || real;
    const model = await explore(
      subject,
      { errors: false, roundTrip: false, ...ofModel, payloads, runs: checksModel ? runs : 0 },
      control,
    );
    const system = await RunSeries.during((series) =>
      exploreSystem(subject, { ...options, adapter, payloads }, control, series),
    );
    const failures = [...system.failures, ...model.failures];
    const ofModelRuns = model.notes.filter((note) => !(unrun.includes(note) && runsMetaTests(adapter)));
    const notes = [...ofModelRuns, ...added, ...system.notes];
    return { ...model, ...system, notes, failures, ...(failures[0] && { failure: failures[0] }) };
  }
  const settings = {
    subject,
    payloads: errors ? withThrowingSamples(payloads) : payloads,
    properties,
    errors,
    real,
    roundTrip,
  };
  const result = await runPaced(takeRuns(settings, options, control.signal), control.onProgress);
  return { ...result, notes: [...result.notes, ...unrun, ...added] };
}
