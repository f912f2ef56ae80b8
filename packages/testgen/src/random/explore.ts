import fc from 'fast-check';
import type { AnyStateMachine } from 'xstate';
import { possibleInputs } from '../explore/stimuli.ts';
import { createPayloads } from '../payloads/create.ts';
import { validateProperties } from '../properties/monitor.ts';
import type { MachineViolation } from '../properties/property.ts';
import type { TestSubject } from '../steps/subject.ts';
import { toAppSubject, toTestSubject } from '../world/subject.ts';
import { createWalkGenerator } from './draw.ts';
import type { ExploreControl, ExploreOptions, ExploreResult, PropertyFailure } from './explored.ts';
import { PropertyWalkRunner } from './runs.ts';
import { shrinkViolation } from './shrink.ts';
import { exploreSystem } from './system-runs.ts';

/** Runs per batch. */
const BATCH_SIZE = 50;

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
  const { runs = 100, length = 50, seed = 1, path = '', errors = true } = options;
  const subject = options.adapter ? toTestSubject(machine) : toAppSubject(machine);
  const payloads = options.payloads ?? createPayloads(subject.machine, { seed, ...options.values });
  const { adapter, ...ofModel } = options;
  if (adapter) {
    const checksModel = options.properties?.length || options.errors || options.roundTrip || options.real;
    const model = await explore(
      subject,
      { errors: false, roundTrip: false, ...ofModel, payloads, runs: checksModel ? runs : 0 },
      control,
    );
    const system = await exploreSystem(subject, { ...options, adapter, payloads }, control);
    const failures = [...system.failures, ...model.failures];
    return {
      ...model,
      ...system,
      notes: [...model.notes, ...system.notes],
      failures,
      ...(failures[0] && { failure: failures[0] }),
    };
  }
  const settings = { subject, payloads, properties: validateProperties(options.properties ?? []), errors };
  const draw = createWalkGenerator(possibleInputs(subject, payloads), length, seed);
  const from = Number(path.split(':')[0]);
  const taken = new PropertyWalkRunner(settings, options, control, from);
  const property = draw.property((input, commands) => taken.take(input, commands));
  // Run in batches, because fast-check cannot be aborted during a check.
  for (let at = from; at < from + runs && !taken.isOver; at += BATCH_SIZE) {
    const numRuns = Math.min(BATCH_SIZE, from + runs - at);
    const { failed, errorInstance } = await fc.check(property, { numRuns, seed, path: String(at), endOnFailure: true });
    if (failed) throw errorInstance;
  }
  const failures: PropertyFailure[] = [];
  for (const first of taken.broken)
    failures.push(
      await shrinkViolation(first, settings, draw, async () => {
        await taken.yieldIfDue(first.broken.property);
        return control.signal?.aborted === true;
      }),
    );
  const [failure] = failures.sort(byPriority);
  return { seed, ...taken.summary(runs), ...(failure && { failure }), failures };
}

/** These failures are listed last: errors may come from unrealistic values, and few machines are ever persisted. */
const LOW_PRIORITY: readonly MachineViolation['kind'][] = ['error', 'loop', 'real', 'roundTrip'];

const byPriority = (a: PropertyFailure, b: PropertyFailure): number =>
  LOW_PRIORITY.indexOf(a.kind) - LOW_PRIORITY.indexOf(b.kind) || a.steps.length - b.steps.length;
