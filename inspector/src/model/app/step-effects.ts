import type { TraceRecord } from '@synod/protocol';

/**
 * The effects of an actor's steps, other than changes of its state and context.
 * Each list is in order, and absent if it is empty.
 */
export interface StepEffects {
  /** The names of the custom actions. */
  readonly actions?: readonly string[];
  /** The `params` of the custom actions that have any. */
  readonly params?: readonly { readonly action: string; readonly params: unknown }[];
  readonly emitted?: readonly unknown[];
  readonly sent?: readonly { readonly to: string; readonly event: unknown }[];
  /** The events of delayed `sendTo` and `raise` actions. A `raise` has no `to`. */
  readonly delayed?: readonly { readonly to?: string; readonly event: unknown }[];
  /** The names of the children that started. */
  readonly started?: readonly string[];
  /** The inputs of those that have one. */
  readonly inputs?: readonly { readonly of: string; readonly input: unknown }[];
  /** The names of the children that it stopped. */
  readonly stopped?: readonly string[];
  /** The delays of the timers that it set, in milliseconds. */
  readonly timers?: readonly number[];
  /** The ids of the waiting delayed events that it cancelled. */
  readonly cancelled?: readonly string[];
}

export type Effect = readonly [kind: keyof StepEffects, value: unknown];

const BUILT_IN = /^(assign|cancel|emit|enqueueActions|log|raise|sendTo|spawnChild|stopChild)$/;

/** The effects of one executed action. `target` is the name of the actor that it concerned. */
export function effectsOfAction(action: string, target?: string, event?: unknown): readonly Effect[] {
  if (target === undefined) return BUILT_IN.test(action) ? [] : [['actions', action]];
  if (action === 'sendTo') return [['sent', { to: target, event }]];
  return action === 'stopChild' ? [['stopped', target]] : [];
}

export const effectsOfStart = (name: string | undefined, input: unknown): readonly Effect[] => [
  ['started', name],
  ...(input === undefined || input === null ? [] : [['inputs', { of: name, input }] as const]),
];

/** The timers of `after` are cancelled whenever their state is left, which a change of state already shows. */
export const effectsOfCancel = (id: string): readonly Effect[] =>
  id.startsWith('xstate.after.') ? [] : [['cancelled', id]];

export function groupEffects(effects: readonly Effect[]): StepEffects {
  const groups: Record<string, unknown[]> = {};
  for (const [kind, value] of effects) groups[kind] = [...(groups[kind] ?? []), value];
  return groups;
}

/** Collects an actor's effects from the records of its steps. The records of other actors may lie between them. */
export const recordedEffects = (records: readonly TraceRecord[], actor: string): StepEffects =>
  groupEffects(
    records.flatMap((record): readonly Effect[] => {
      if (record.type === 'spawn')
        return record.parent === actor && record.identity && !record.resumed
          ? effectsOfStart(record.identity.name, record.startedWith)
          : [];
      if (!('actor' in record) || record.actor !== actor) return [];
      if (record.type === 'emit') return [['emitted', record.event]];
      if (record.type === 'timer.cancelled') return effectsOfCancel(record.id);
      if (record.type === 'timer.set') {
        const { actor: _, ...delayed } = record.delayed ?? {};
        return [['timers', record.delayMs], ...(record.delayed ? [['delayed', delayed] as const] : [])];
      }
      if (record.type !== 'transition') return [];
      return [
        ...(record.actions ?? []).flatMap((action) => effectsOfAction(action)),
        ...(record.params ?? []).map((each): Effect => ['params', each]),
        ...(record.targets ?? []).flatMap(({ action, name, event }) => effectsOfAction(action, name, event)),
      ];
    }),
  );

/** Whether a record begins another step of an actor, or a new view of it after a gap. */
export const beginsStepOf = (record: TraceRecord, actor: string): boolean =>
  (record.type === 'receive' || record.type === 'spawn') && record.actor === actor;
