import { SynodError } from '@synod/protocol';
import { describeIssues } from '@synod/protocol/internal/host';
import { describeError } from '@synod/statechart/internal';
import { parseJson } from '@synod/trace/internal';
import * as v from 'valibot';
import type { AppOptions } from '../app/model/options.ts';
import type { MachineViolation } from '../properties/property.ts';
import { APP_STEP_SCHEMA, type AppStep } from '../steps/app-step.ts';
import { type FailedRace, MAX_CLIENTS } from '../steps/race.ts';
import { asRecord } from '../values/as-record.ts';
import { decodeReplayValue, encodeReplayValue } from '../values/encode.ts';

const SAVED_RUN_VERSION = 2;

const text = v.string();
const count = v.exactOptional(v.number());

/** Where a run comes from. Modules are named as on the command line. */
const ORIGIN = v.object({
  /** In a run of `property`, `wait` fires the timers. The other commands fire each timer in a step of its own. */
  command: v.picklist(['property', 'check', 'sim']),
  module: text,
  role: v.exactOptional(text),
  properties: v.exactOptional(text),
  cases: v.exactOptional(text),
  /** Present if the run was taken on a real system. */
  adapter: v.exactOptional(text),
  /** Whether the project's DOM was installed after the module had loaded. */
  dom: v.exactOptional(v.boolean()),
  /** The machine's id. */
  machine: text,
  seed: v.pipe(v.number(), v.integer()),
  /** Whether the run was also taken under XState. */
  real: v.boolean(),
});

type Origin = Readonly<v.InferOutput<typeof ORIGIN>> & {
  readonly settings?: Pick<AppOptions, 'crashes' | 'drops' | 'maxEvents' | 'outside' | 'waits' | 'draws'>;
};

/** A run of a machine that violates a property. */
export interface SavedRun extends Origin {
  readonly format: 'synod-property-replay';
  readonly version: number;
  /** The value of `--path` that finds the run again, or empty. */
  readonly path: string;
  readonly broken: MachineViolation;
  readonly input: unknown;
  /** A step may also have the observations of a `TestStep`. */
  readonly steps: readonly AppStep[];
  readonly race?: FailedRace;
}

type Failure = MachineViolation & Pick<SavedRun, 'steps'> & Partial<Pick<SavedRun, 'input' | 'path' | 'race'>>;

export const savedRunOf = (
  origin: Origin,
  { property, kind, message, place, input, steps, race, path = '' }: Failure,
): SavedRun => ({
  format: 'synod-property-replay',
  version: SAVED_RUN_VERSION,
  ...origin,
  path,
  broken: { property, kind, message, ...(place !== undefined && { place }) },
  input,
  steps,
  ...(race && { race }),
});

/** Replaces the secrets in the encoded values of a run, and in its message. */
interface Hider {
  value(json: unknown): unknown;
  savedStep(step: object): unknown;
  message(text: string): string;
}

const NO_HIDER: Hider = { value: (json) => json, savedStep: encodeReplayValue, message: (text) => text };

/** Encodes a run as JSON, with one step per line. @throws SynodError `VALUE_UNWRITABLE`. */
export function encodeSavedRun({ steps, ...rest }: Omit<SavedRun, 'command'>, hide = NO_HIDER): string {
  const broken = { ...rest.broken, message: hide.message(rest.broken.message) };
  const fields = asRecord(encodeDefined({ ...rest, broken }));
  const values = { input: hide.value(fields.input), race: hide.value(fields.race) };
  const head = JSON.stringify({ ...fields, ...values }, undefined, 2).slice(0, -2);
  const lines = steps.map((step) => `\n    ${JSON.stringify(hide.savedStep(step))}`);
  return `${head},\n  "steps": [${lines.join()}\n  ]\n}\n`;
}

const encodeDefined = (fields: object): unknown =>
  encodeReplayValue(Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)));

const KINDS = 'always step sometimes eventually leadsTo error loop real roundTrip adapter deadlock stopped stuck';
const STIMULI = ['send', 'wait', 'done', 'fail', 'relay', 'next'];
const STIMULUS = v.pipe(
  v.looseObject({ to: v.optional(text) }),
  v.check(
    (step) => STIMULI.filter((key) => key in step).length === 1,
    `a step must have exactly one of ${STIMULI.join(', ')}`,
  ),
  APP_STEP_SCHEMA,
);

const upTo = (max: number) => v.pipe(v.number(), v.minValue(0), v.maxValue(max));
const COMMAND = v.strictObject({
  client: v.pipe(upTo(MAX_CLIENTS - 1), v.integer()),
  send: v.looseObject({ type: text }),
  by: v.optional(v.unknown()),
  sender: v.optional(text),
  delayMs: v.optional(upTo(60_000)),
  ticks: v.optional(upTo(1_000)),
});
const OPERATION = v.strictObject({
  client: text,
  operation: v.number(),
  input: v.unknown(),
  output: v.optional(text),
  invokedAt: v.number(),
  returnedAt: count,
  outcome: v.picklist(['returned', 'unknown']),
});
const RACE = v.strictObject({
  commands: v.pipe(v.array(COMMAND), v.minLength(1)),
  history: v.array(
    v.pipe(
      OPERATION,
      v.check(({ invokedAt, returnedAt = Infinity }) => invokedAt < returnedAt, 'a call must begin before it ends'),
    ),
  ),
  repeats: v.number(),
  failed: v.number(),
});

const schemaOf = (command: unknown) =>
  v.strictObject({
    format: v.literal('synod-property-replay'),
    version: v.number(),
    ...ORIGIN.entries,
    settings: v.optional(
      v.strictObject({
        crashes: count,
        drops: count,
        maxEvents: count,
        outside: v.optional(v.array(text)),
        waits: v.optional(v.array(v.number())),
        draws: count,
      }),
    ),
    path: text,
    broken: v.strictObject({
      property: text,
      kind: v.picklist(KINDS.split(' ')),
      message: text,
      place: v.optional(text),
    }),
    input: v.optional(v.unknown()),
    race: v.optional(RACE),
    steps: v.array(command === 'property' ? STIMULUS : APP_STEP_SCHEMA),
  });

/** Version 1 has no `command`, and keeps the steps of `check` and `sim` in `run`. */
const fromVersion1 = ({ run, ...file }: Record<string, unknown>) =>
  run === undefined ? { ...file, command: 'property' } : { ...file, command: 'check', steps: run };

/**
 * Reads a saved run of any release. `restore` fills in the secrets that its JSON refers to.
 * @throws SynodError `PROPERTY_REPLAY_INVALID`, naming the part; `REPLAY_VERSION`.
 */
export function parseSavedRun(json: string, restore = (value: unknown) => value): SavedRun {
  const value = asRecord(restore(parseJson(json, 'The replay file', 'PROPERTY_REPLAY_INVALID')));
  if (typeof value.version === 'number' && ![1, SAVED_RUN_VERSION].includes(value.version))
    throw new SynodError(
      'REPLAY_VERSION',
      `The replay file has version ${value.version}, but this release reads versions up to ${SAVED_RUN_VERSION}; record the run again.`,
    );
  try {
    const run = decodeReplayValue(value.version === 1 ? fromVersion1(value) : value) as SavedRun;
    const { issues } = v.safeParse(schemaOf(run.command), run);
    if (issues) throw new Error(describeIssues(issues as never));
    return run;
  } catch (cause) {
    const message = `The replay file is invalid: ${describeError(cause)}. Record the run again.`;
    throw new SynodError('PROPERTY_REPLAY_INVALID', message, { cause });
  }
}
