import { SynodError } from '@synod/protocol';
import { isAddress } from '@synod/protocol/internal/define';
import { describeIssues } from '@synod/protocol/internal/host';
import { checkOptions, checkSupported, isMachine } from '@synod/statechart/internal';
import * as v from 'valibot';
import type { AnyStateMachine } from 'xstate';
import type { PayloadOptions } from '../../payloads/options.ts';
import type { MachineState, NamedProperty } from '../../properties/property.ts';
import type { Stimulus } from '../../steps/test-case.ts';

/** What a property of an app reads: the checked machine, the state of the fakes, and all deployed machines. */
export interface AppSnapshot<TContext = unknown, TShared = unknown> extends MachineState<TContext> {
  readonly shared: TShared;
  /** The machines of `deploy`, by address or as `entity/id`. */
  readonly machines: Readonly<Record<string, AppSnapshot>>;
}

/** A property in the form of `MachineProperty`, whose functions get an `AppSnapshot`. */
export type AppProperty<TContext = unknown, TShared = unknown> =
  | PropertyOf<'always' | 'sometimes' | 'eventually', [state: AppSnapshot<TContext, TShared>]>
  | PropertyOf<
      'step',
      [before: AppSnapshot<TContext, TShared>, after: AppSnapshot<TContext, TShared>, stimulus: Stimulus]
    >
  | (PropertyOf<'leadsTo', [state: AppSnapshot<TContext, TShared>]> & {
      when(state: AppSnapshot<TContext, TShared>): boolean;
      readonly withinSteps?: number;
      readonly withinMs?: number;
    });

interface PropertyOf<TKind, TArgs extends unknown[]> extends NamedProperty<TArgs> {
  readonly kind: TKind;
  holds(...args: TArgs): boolean;
}

/**
 * The work of a promise as one synchronous step. It may change `shared`, and returns the output or throws the error.
 */
// biome-ignore lint/suspicious/noExplicitAny: each fake has its own type of input
export type PromiseFake<TShared = unknown> = (call: { readonly input: any; readonly shared: TShared }) => unknown;

/**
 * A machine that runs under Synod's runtime: an actor with an address, or an entity.
 * An entity without `id` only declares its kind.
 */
export type DeployedMachine = {
  /** Default: the checked machine. */
  readonly machine?: AnyStateMachine;
  readonly input?: unknown;
  readonly cases?: PayloadOptions;
} & ({ readonly address: string; readonly persist?: boolean } | { readonly entity: string; readonly id?: string });

/** The options of `checkMachine`. */
export interface AppOptions<TContext = unknown, TShared = unknown> {
  readonly properties?: readonly AppProperty<TContext, NoInfer<TShared>>[];
  /** Values for events, inputs and actors. Missing values are inferred. */
  readonly cases?: PayloadOptions;
  /** The event types that come from outside. Default: those that the app does not send itself. */
  readonly outside?: readonly string[];
  /** The initial state of the world outside the app, as plain data. */
  readonly shared?: TShared;
  /** Fakes of promises, by actor id, path or name. */
  readonly fakes?: Readonly<Record<string, PromiseFake<NoInfer<TShared>>>>;
  /** The machines of an app under Synod's runtime. Properties get the `value` and `context` of the first. */
  readonly deploy?: readonly DeployedMachine[];
  /** With `deploy`, the maximum crashes in a run. Default: 1. */
  readonly crashes?: number;
  /** With `deploy`, the maximum messages that the network loses in a run. Default: 1. */
  readonly drops?: number;
  /** Whether a message between nodes may overtake an earlier one of the same sender. Default: false. */
  readonly reorder?: boolean;
  /** For an app that reads the clock, the pauses to try between steps, in milliseconds. */
  readonly waits?: readonly number[];
  /** How many milliseconds a timer may fire late. Default: 0. */
  readonly lateMs?: number;
  /** For an app that draws random numbers, how many sequences to try in each step that draws. */
  readonly draws?: number;
  /** Built-in checks and warnings to turn off. */
  readonly ignore?: readonly ('error' | 'stopped' | 'deadlock' | 'stuck' | 'dropped' | 'stale' | 'effect')[];
  /** Maximum outside events, events of callbacks and pauses in a run. Default: no limit. */
  readonly maxEvents?: number;
  /** Values to try for each event, output and error without cases. Default: 3. */
  readonly maxValues?: number;
  /** Maximum steps in a run. Default: no limit, or 100 with `seeds`. */
  readonly maxDepth?: number;
  /** Default: 100,000. A higher number also raises the limit on work. */
  readonly maxStates?: number;
  /** Replaces the default limit on work, so the verdict may depend on the computer. */
  readonly maxSeconds?: number;
  /**
   * Whether the search must cover all runs, without bounds of its own. The verdict is then never `passed`.
   * `maxEvents`, `maxDepth`, `maxStates` and `maxSeconds` each imply this.
   */
  readonly complete?: boolean;
  /** Whether `checkMachine` accepts the verdict `passed`. */
  readonly allowPassed?: boolean;
  /** Whether `checkMachine` and the command fail on warnings and unreached states. */
  readonly strict?: boolean;
  /** Whether to stop at the first violation. */
  readonly first?: boolean;
  /** Takes one random run for each of these seeds, instead of all runs. */
  readonly seeds?: { readonly from: number; readonly to: number };
  readonly signal?: AbortSignal;
  readonly onProgress?: (states: number) => void;
}

const from = (least: number) => v.pipe(v.number(), v.safeInteger(), v.minValue(least));
const deployed = v.pipe(
  v.partial(
    v.object({
      machine: v.custom(isMachine, 'expected an XState v5 machine'),
      input: v.unknown(),
      cases: v.looseObject({}),
      address: v.custom(isAddress, 'expected an address such as order@a'),
      persist: v.boolean(),
      entity: v.string(),
      id: v.string(),
    }),
  ),
  v.check((each) => 'address' in each !== 'entity' in each, 'give either "address" or "entity"'),
);
const schema = v.partial(
  v.object({
    properties: v.unknown(),
    cases: v.looseObject({}),
    outside: v.array(v.string()),
    shared: v.looseObject({}),
    fakes: v.record(v.string(), v.function()),
    deploy: v.pipe(
      v.array(deployed),
      v.check(([first]) => (first?.address ?? first?.id) !== undefined, 'the first machine needs an address or an id'),
      v.check(
        (all) => new Set(all.map((each) => each.address ?? `${each.entity}/${each.id}`)).size === all.length,
        'a machine is listed twice',
      ),
    ),
    crashes: from(0),
    drops: from(0),
    reorder: v.boolean(),
    waits: v.array(from(1)),
    lateMs: from(0),
    draws: from(1),
    ignore: v.array(v.picklist(['error', 'stopped', 'deadlock', 'stuck', 'dropped', 'stale', 'effect'])),
    maxEvents: from(0),
    maxValues: from(1),
    maxDepth: from(1),
    maxStates: from(1),
    maxSeconds: v.pipe(v.number(), v.minValue(0)),
    complete: v.boolean(),
    allowPassed: v.boolean(),
    strict: v.boolean(),
    first: v.boolean(),
    seeds: v.object({ from: from(0), to: from(0) }),
    signal: v.unknown(),
    onProgress: v.function(),
  }),
);

export const appOptionsError = (problem: string): SynodError =>
  new SynodError('CHECK_OPTIONS', `The options of the check are invalid: ${problem}.`);

export const APP_OPTIONS = `properties cases outside shared fakes deploy crashes drops reorder ignore first lateMs waits draws seeds
  maxDepth maxEvents maxSeconds maxStates maxValues complete allowPassed strict onProgress signal`;

/** @throws SynodError `CHECK_OPTIONS` or `OPTION_UNKNOWN`. */
export function validateAppOptions(options: AppOptions): void {
  checkOptions('check', options, APP_OPTIONS);
  checkOptions('seeds', options?.seeds, 'from to');
  for (const place of [options?.deploy].flat()) {
    checkOptions('deploy', place, 'machine input cases address persist entity id');
    checkSupported(place?.machine);
  }
  const { issues } = v.safeParse(schema, options);
  if (issues) throw appOptionsError(describeIssues(issues as never));
  if (!options.deploy && (options.crashes || options.drops || options.reorder))
    throw appOptionsError('crashes and faults of messages need "deploy", which says where the machines run');
}
