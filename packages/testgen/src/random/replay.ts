import { assert, isSynodError, SynodError } from '@synod/protocol';
import { canonical, describeError, describeIssues } from '@synod/protocol/internal';
import { parseJson } from '@synod/trace/internal';
import * as v from 'valibot';
import type { AnyStateMachine } from 'xstate';
import type { AppOptions } from '../app/options.ts';
import { createPayloads } from '../payloads/create.ts';
import { validateProperties } from '../properties/monitor.ts';
import type { MachineViolation, PropertyExplanation } from '../properties/property.ts';
import { APP_STEP_SCHEMA, type AppStep } from '../steps/app-step.ts';
import { stimulusOfStep } from '../steps/step.ts';
import type { TestSubject } from '../steps/subject.ts';
import type { TestStep } from '../steps/test-case.ts';
import { decodeReplayValue, encodeReplayValue } from '../values/encode.ts';
import { toAppSubject } from '../world/subject.ts';
import type { ExploreOptions, PropertyFailure } from './explored.ts';
import { XStateShadowRun } from './shadow-run.ts';
import { replayStimuli } from './shrink.ts';
import { PropertyWalk } from './walk.ts';

/** The version of the replay file format. Files of any other version are rejected. */
export const PROPERTY_REPLAY_VERSION = 1;

/** A saved run that violates a property. */
export interface PropertyReplay {
  readonly format: 'synod-property-replay';
  readonly version: typeof PROPERTY_REPLAY_VERSION;
  /** The machine's reference, as passed to `synod property`. */
  readonly module: string;
  /** The role, if the machine belongs to a protocol. */
  readonly role?: string;
  /** The module with the properties, if it is not the machine's module. */
  readonly properties?: string;
  /** The adapter's module, if the run was taken on a real system. */
  readonly adapter?: string;
  /** The machine's id. */
  readonly machine: string;
  readonly seed: number;
  /** Fast-check's path to the run. */
  readonly path: string;
  readonly real: boolean;
  readonly broken: MachineViolation;
  readonly input: unknown;
  readonly steps: readonly TestStep[];
  /** The run, if `synod check` or `synod sim` found it. `steps` is then empty. */
  readonly run?: readonly AppStep[];
  /** The module or file with the cases of that search, if it is not the machine's module. */
  readonly cases?: string;
  /** The settings of that search which came from the command line. */
  readonly settings?: Pick<AppOptions, 'crashes' | 'drops' | 'maxEvents' | 'outside'>;
}

/** Builds the contents of a replay file from a failure. */
export const recordPropertyReplay = (
  about: Pick<PropertyReplay, 'module' | 'role' | 'properties' | 'adapter' | 'machine' | 'seed' | 'real'>,
  { property, kind, message, place, input, steps, path }: PropertyFailure,
): PropertyReplay => ({
  format: 'synod-property-replay',
  version: PROPERTY_REPLAY_VERSION,
  ...about,
  path,
  broken: { property, kind, message, ...(place !== undefined && { place }) },
  input,
  steps,
});

/** The result of a replay. */
export interface PropertyReplayed extends PropertyExplanation {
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
export function replayProperty(
  machine: AnyStateMachine | TestSubject,
  file: PropertyReplay,
  options: Pick<ExploreOptions, 'properties' | 'values'> = {},
): PropertyReplayed {
  const subject = toAppSubject(machine);
  const roundTrip = file.broken.kind === 'roundTrip';
  const walk = new PropertyWalk({
    subject,
    payloads: createPayloads(subject.machine, { seed: file.seed, ...options.values }),
    properties: validateProperties(options.properties ?? []),
    errors: file.broken.kind === 'error',
    about: file.broken,
    ...((file.real || roundTrip) && {
      shadow: () => new XStateShadowRun(subject, { real: file.real, roundTrip, tried: new Set(), lost: new Set() }),
    }),
  });
  replayStimuli(walk, file.input, file.steps.map(stimulusOfStep));
  const {
    broken: [first],
    found,
    steps,
  } = walk;
  const broken = (found ?? first)?.broken;
  const differs = file.steps.findIndex((step, index) => canonical(step) !== canonical(steps[index]));
  return {
    ...(broken && { broken }),
    ...walk.explain(),
    sameFailure: found?.steps.length === file.steps.length,
    ...(differs >= 0 && { differsAt: differs + 1 }),
  };
}

/**
 * Encodes a replay as JSON, with one step per line.
 * @throws SynodError `VALUE_UNWRITABLE`.
 */
export function encodePropertyReplay({ steps, input, run, ...rest }: PropertyReplay): string {
  const head = JSON.stringify(
    { ...rest, ...(input !== undefined && { input: encodeReplayValue(input) }), run: run?.map(encodeReplayValue) },
    undefined,
    2,
  ).slice(0, -2);
  const lines = steps.map((step) => `    ${JSON.stringify(encodeStep(step))}`).join(',\n');
  return `${head},\n  "steps": [${lines && `\n${lines}\n  `}]\n}\n`;
}

/** Encodes a step without its undefined fields. */
const encodeStep = (step: TestStep): unknown =>
  encodeReplayValue(Object.fromEntries(Object.entries(step).filter(([, value]) => value !== undefined)));

const text = v.string();
const count = v.exactOptional(v.number());
const event = v.looseObject({});
const schema = v.strictObject({
  format: v.literal('synod-property-replay'),
  version: v.literal(PROPERTY_REPLAY_VERSION),
  module: text,
  role: v.optional(text),
  properties: v.optional(text),
  cases: v.exactOptional(text),
  adapter: v.exactOptional(text),
  machine: text,
  seed: v.pipe(v.number(), v.integer()),
  path: text,
  real: v.boolean(),
  broken: v.strictObject({
    property: text,
    kind: v.picklist([
      'always',
      'step',
      'sometimes',
      'eventually',
      'leadsTo',
      'error',
      'loop',
      'real',
      'roundTrip',
      'adapter',
      'deadlock',
      'stopped',
    ]),
    message: text,
    place: v.optional(text),
  }),
  input: v.optional(v.unknown()),
  run: v.optional(v.array(APP_STEP_SCHEMA)),
  settings: v.exactOptional(
    v.strictObject({ crashes: count, drops: count, maxEvents: count, outside: v.exactOptional(v.array(text)) }),
  ),
  steps: v.array(
    v.pipe(
      v.partial(
        v.looseObject({
          send: event,
          wait: v.pipe(v.number(), v.minValue(0)),
          done: text,
          fail: text,
          relay: text,
          next: text,
          to: text,
        }),
      ),
      v.check(
        (step) => ['send', 'wait', 'done', 'fail', 'relay', 'next'].filter((key) => key in step).length === 1,
        'a step must have exactly one of send, wait, done, fail, relay and next',
      ),
    ),
  ),
});

/**
 * Reads a replay file.
 * @throws SynodError `PROPERTY_REPLAY_INVALID`, naming the part; `REPLAY_VERSION` for one of another version.
 */
export function parsePropertyReplay(json: string): PropertyReplay {
  const value = parseJson(json, 'The replay file', 'PROPERTY_REPLAY_INVALID');
  const { version } = (value ?? {}) as { readonly version?: unknown };
  if (typeof version === 'number' && version !== PROPERTY_REPLAY_VERSION)
    throw new SynodError(
      'REPLAY_VERSION',
      `The replay file has version ${version}, but this release reads version ${PROPERTY_REPLAY_VERSION}; record the run again.`,
    );
  const result = schema['~standard'].validate(value);
  assert(!(result instanceof Promise), 'the schema is synchronous');
  if (result.issues)
    throw new SynodError(
      'PROPERTY_REPLAY_INVALID',
      `The replay file is invalid: ${describeIssues(result.issues)}. Record the run again.`,
    );
  const { input, steps: _, run, role, properties, broken, ...rest } = result.value;
  return {
    ...rest,
    broken: broken as MachineViolation,
    ...(role !== undefined && { role }),
    ...(properties !== undefined && { properties }),
    ...(run && { run: decoded(run) as AppStep[] }),
    input: decoded(input),
    steps: (value as { readonly steps: readonly unknown[] }).steps.map((step) => decoded(step) as TestStep),
  };
}

function decoded(value: unknown): unknown {
  try {
    return decodeReplayValue(value);
  } catch (cause) {
    if (isSynodError(cause)) throw cause;
    throw new SynodError(
      'PROPERTY_REPLAY_INVALID',
      `The replay file has an invalid value (${describeError(cause)}); record the run again.`,
      { cause },
    );
  }
}
