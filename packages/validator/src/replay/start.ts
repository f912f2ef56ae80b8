import { SynodError } from '@synod/protocol';
import type { DurableState, HostStep } from '@synod/protocol/internal/host';
import { plainJson } from '@synod/protocol/internal/trace';
import { describeError } from '@synod/statechart/internal';
import type { AnyMachineSnapshot } from 'xstate';
import { Mismatch } from '../misfit.ts';
import { jsonDifference, shortValueText } from '../same.ts';
import type { ReplayRole } from './context.ts';
import type { OutboxTracker } from './outbox.ts';
import type { TraceRecordOf } from './records.ts';

/** The state in which the replay of an actor begins. */
export interface ActorStart {
  readonly step: HostStep;
  /** The durable state on disk, or undefined if unknown. */
  readonly stable: DurableState | undefined;
  /** Whether the actor started before the trace. */
  readonly isPartial: boolean;
}

/** Replays a `spawn` record: starts the machine with the recorded input or, without one, resumes the recorded state. */
export function replayStart(record: TraceRecordOf<'spawn'>, role: ReplayRole, outbox: OutboxTracker): ActorStart {
  const { actor, chart, input } = record;
  if (!role.chart.is(chart))
    throw new Mismatch(
      'CHART_DIFFERS',
      `${actor} runs another version of the chart "${role.protocol.name}"; load the version that recorded the trace.`,
      { actor },
    );
  if (!input) return { step: resume(record, role), stable: undefined, isPartial: true };
  const stable = recovery(record, outbox);
  if (record.recovered !== (stable !== undefined))
    throw new Mismatch(
      'RECOVERY_DIFFERS',
      `The trace says that ${actor} ${record.recovered ? 'recovered' : 'did not recover'}, but its input has ${stable ? 'recovered fields' : 'no recovered fields'}.`,
      { actor },
    );
  const step = start(record, role, stable ? { ...input, recovered: stable } : input);
  const { value, context } = step.snapshot;
  const state = jsonDifference(record.state, value);
  const field = jsonDifference(plainJson(record.context, {}), plainJson(context, {}));
  const where = state ? { what: 'its state', ...state } : field && { what: field.path, ...field };
  if (where)
    throw new Mismatch(
      'INITIAL_DIFFERS',
      `${actor} starts with ${where.what} ${shortValueText(where.a, 60)}, but its machine starts with ${shortValueText(where.b, 60)}.`,
      {
        actor,
        told: shortValueText(where.a),
        machine: shortValueText(where.b),
        allowed: role.chart.allowed(value, []),
      },
    );
  return { step, stable: stable ?? {}, isPartial: false };
}

/**
 * Returns the recovered state. If the trace has the writes of the previous incarnation, the record must agree with
 * them.
 */
function recovery({ actor, input }: TraceRecordOf<'spawn'>, outbox: OutboxTracker): DurableState | undefined {
  const recorded = input?.recovered as DurableState | undefined;
  let first: ReturnType<typeof jsonDifference>;
  const plain = recorded && plainJson(recorded, {});
  let known = false;
  for (const state of outbox.recoverableStates()) {
    const isEmpty = Object.keys(state).length === 0;
    const where = jsonDifference(plain, isEmpty ? undefined : plainJson(state, {}));
    if (!where) return isEmpty ? undefined : state;
    first ??= where;
    known = true;
  }
  if (!known) return recorded;
  throw new Mismatch(
    'RECOVERY_DIFFERS',
    `${actor} recovers ${first?.path || 'its durable fields'} as ${shortValueText(first?.a, 60)}, but ${shortValueText(first?.b, 60)} was durable.`,
    { actor, told: shortValueText(first?.a), machine: shortValueText(first?.b) },
  );
}

function start(
  { actor }: TraceRecordOf<'spawn'>,
  { stepper }: ReplayRole,
  input: Readonly<Record<string, unknown>>,
): HostStep {
  try {
    return stepper.start(input);
  } catch (error) {
    const message = `The machine of ${actor} does not start with the recorded input: ${describeError(error)}.`;
    throw new Mismatch('MACHINE_THREW', message, { actor });
  }
}

function resume({ actor, state, context }: TraceRecordOf<'spawn'>, { protocol }: ReplayRole): HostStep {
  try {
    const snapshot = protocol.machine.resolveState({ value: state, context: context as never }) as AnyMachineSnapshot;
    return { snapshot, timers: [], outputs: [], changes: undefined };
  } catch (cause) {
    throw new SynodError(
      'TRACE_INCOMPLETE',
      `Cannot resume ${actor} from its first recorded state (${describeError(cause)}); call recordTrace before you spawn it.`,
      { cause },
    );
  }
}
