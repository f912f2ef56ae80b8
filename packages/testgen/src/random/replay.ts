import { SECRET_PLACEHOLDER } from '@synod/protocol/internal/secrets';
import { canonical } from '@synod/protocol/internal/values';
import type { AnyStateMachine } from 'xstate';
import type { RunInspector } from '../app/search/real-run.ts';
import { replayRace } from '../concurrent/replay.ts';
import { recordModelRun } from '../conformance/suite.ts';
import { findMismatch } from '../conformance/system.ts';
import { SystemPlayer } from '../conformance/system-player.ts';
import { createPayloads } from '../payloads/create.ts';
import { forModel } from '../play/assertions.ts';
import { MachineRun } from '../play/machine-adapter.ts';
import { applyStimulus, describeStimulus, type PlayOptions, startImplementation } from '../play/play.ts';
import { excludedRefusalError, isSkipped } from '../play/refusals.ts';
import { validateProperties } from '../properties/monitor.ts';
import type { MachineViolation, PropertyExplanation } from '../properties/property.ts';
import type { AnyAdapter } from '../steps/implementation.ts';
import { stimulusOfStep, withoutMark } from '../steps/step.ts';
import type { TestSubject } from '../steps/subject.ts';
import type { TestStep } from '../steps/test-case.ts';
import { DerivedCredential } from '../values/derived-credential.ts';
import { anything, maskIgnoredValues } from '../values/instance.ts';
import { mapTexts } from '../values/map-fields.ts';
import { modelOf, toAppSubject, withEventOrder } from '../world/subject.ts';
import type { ExploreOptions, PropertyFailure } from './explored.ts';
import { PropertyWalk } from './walk.ts';

/** The parts of a saved run that a replay needs. */
export interface PropertyRun extends Pick<PropertyFailure, 'input' | 'steps' | 'race'> {
  readonly broken: MachineViolation;
  readonly seed: number;
  readonly real: boolean;
}

type ReplayOptions = Pick<ExploreOptions, 'properties' | 'values'>;

/** The result of a replay. */
export interface PropertyReplayed extends PropertyExplanation, Pick<PropertyFailure, 'race'> {
  /** The violation that the replay found, if any. */
  readonly broken?: MachineViolation;
  /** Whether the same property was violated after the same steps. */
  readonly sameFailure: boolean;
  /** The first step, counted from 1, whose observations differ from the file. */
  readonly differsAt?: number;
}

/**
 * Replays a saved run on the current machine.
 * @throws SynodError `PROPERTY_INVALID`, `PROPERTY_THREW`, or the error that the machine throws when it starts.
 */
export function walkAgain(machine: AnyStateMachine | TestSubject, file: PropertyRun, options: ReplayOptions) {
  const plain = toAppSubject(machine);
  const payloads = createPayloads(plain.machine, { seed: file.seed, ...options.values });
  const subject = options.values?.onlyAfter ? withEventOrder(plain, payloads) : plain;
  const walk = new PropertyWalk({
    subject,
    payloads,
    properties: validateProperties(options.properties ?? []),
    errors: file.broken.kind === 'error',
    about: file.broken,
    real: file.real,
    roundTrip: file.broken.kind === 'roundTrip',
  });
  walk.replay(file.input, file.steps.map(stimulusOfStep));
  return walk;
}

/** Replays a saved run, and compares the result with the file. */
export function replayProperty(
  machine: AnyStateMachine | TestSubject,
  file: PropertyRun,
  options: ReplayOptions = {},
): PropertyReplayed {
  const walk = walkAgain(machine, file, options);
  const broken = (walk.found ?? walk.broken[0])?.broken;
  return { ...(broken && { broken }), ...walk.explain(), ...compare(file.steps, walk.steps, walk.found) };
}

/** Replays a saved run on a real system, with the expectations of the current model. */
export async function replayOnSystem(
  subject: TestSubject,
  adapter: AnyAdapter,
  { input, steps, race }: Pick<PropertyRun, 'input' | 'steps' | 'race'>,
  options: PlayOptions = {},
): Promise<PropertyReplayed> {
  const prefix = steps.map(stimulusOfStep);
  const { test } = recordModelRun(subject, input, prefix);
  const system = new SystemPlayer(subject, forModel(adapter, subject.machine), options);
  const assertAllSent = () => {
    for (const [at, step] of test.steps.entries())
      if (isSkipped(system.instance?.refusals, step))
        throw excludedRefusalError(`step ${at + 1} (${describeStimulus(step)})`);
  };
  if (race) {
    const { failure, ...counts } = await replayRace(system, { input, prefix, commands: race.commands });
    if (!failure) assertAllSent();
    const history = failure?.race?.history;
    return {
      ...(failure && { broken: failure.broken }),
      ...compare(steps, test.steps),
      sameFailure: history !== undefined,
      race: { ...race, ...counts, ...(history && { history }) },
    };
  }
  const mismatch = await findMismatch(system.adapter, test, options);
  if (!mismatch) assertAllSent();
  return { ...(mismatch && { broken: mismatch.broken }), ...compare(steps, test.steps, mismatch?.test) };
}

function compare(saved: readonly TestStep[], taken: readonly TestStep[], failing?: Pick<PropertyRun, 'steps'>) {
  // The files of earlier releases do not mark refused events, and have no tags.
  const differs = (step: TestStep, other: TestStep | undefined) => {
    // A file has the label of a converted credential, or the placeholder if that cannot be compared.
    const expected = mapTexts(withoutMark(step), (text) =>
      text === SECRET_PLACEHOLDER ? anything : (DerivedCredential.ofLabel(text) ?? text),
    );
    const { tags: _, ...untagged } = other ?? {};
    const comparable = other && withoutMark(step.tags ? other : (untagged as TestStep));
    return canonical(expected) !== canonical(maskIgnoredValues(expected, comparable));
  };
  const differsAt = saved.findIndex((step, at) => differs(step, taken[at])) + 1;
  return { sameFailure: failing?.steps.length === saved.length, ...(differsAt > 0 && { differsAt }) };
}

/** Takes a saved run under XState, and passes on its inspection events. */
export function inspectPropertyRun(
  given: TestSubject,
  { broken, input, steps }: PropertyRun,
  inspect: RunInspector,
): void {
  const { machine, hosted } = given;
  const { wholeApp, openGuards } = (broken.kind !== 'adapter' && modelOf(toAppSubject(given))) || {};
  let taken = 0;
  const run = new MachineRun(machine, undefined, {
    hosted,
    wholeApp,
    openGuards,
    inspect: (event) => inspect(event, '', taken),
  });
  void startImplementation(run, input);
  // XState would never return from the last step of an endless loop.
  for (const step of broken.kind === 'loop' ? steps.slice(0, -1) : steps) {
    taken++;
    void applyStimulus(run, step);
  }
}
