import { isDeepStrictEqual } from 'node:util';
import { type ActorLike, describeLogic } from '@synod/protocol/internal/observer';
import { isObject } from '@synod/protocol/internal/values';
import { describeError, isError } from '@synod/statechart/internal';
import { changeSummary, contextChanges } from '../../model/app/changes.ts';
import { errorWithCause, stateText } from '../../model/app/entity-status.ts';
import { explainFalseGuard } from '../../model/app/guard-results.ts';
import { movesBetween } from '../../model/app/moves.ts';
import { eventLabel, guardLabel, OUTCOME_LABELS, type OutcomeKind } from '../../model/app/outcome.ts';
import { isTaggedValue } from '../../model/app/values.ts';
import type { EntityRecord, EntityRow } from '../../model/system/one-entity.ts';
import { previewOf } from '../../model/values/shape.ts';
import type { Refusal } from './refusal.ts';
import { type EntitySource, type EntityStep, encodeFields, shownText } from './source.ts';

/** The entity before a step. */
export type StepOrigin = Pick<EntityStep, 'value' | 'context' | 'version'>;

type Outcome = Pick<EntityRow, 'tone' | 'label' | 'summary'>;

const known = (tone: OutcomeKind, summary = ''): Outcome => ({ tone, label: OUTCOME_LABELS[tone], summary });

function changesOf(source: EntitySource, before: StepOrigin['context'], after: StepOrigin['context']): string {
  const names = Object.keys({ ...before, ...after }).filter((name) => !isDeepStrictEqual(before[name], after[name]));
  const [change] = names.length === 1 ? contextChanges(encodeFields(source, before), encodeFields(source, after)) : [];
  return change && change.path[0] === names[0] ? changeSummary(change) : names.join(', ');
}

function outcomeOfStep(source: EntitySource, step: EntityStep, before: StepOrigin | undefined): Outcome {
  const { kind, outcome, error = '', target } = step;
  const state = stateText(step.value);
  const remark = (summary: string): Outcome => ({ tone: 'handled', label: '', summary });
  if (kind === 'failed') return known('threw', error);
  if (kind === 'parked') return { tone: 'threw', label: 'Parked', summary: error };
  if (kind === 'created') return remark(`Started in ${state}`);
  if (kind === 'resumed') return remark(`Continues in ${state}`);
  if (kind === 'start' || !before) return remark(`In ${state}; the steps before are not stored`);
  const move = movesBetween(before.value, step.value).join('\n');
  if (kind === 'migrated')
    return remark(`Version ${[...new Set([before.version, step.version])].join(' → ')}${move && `, ${move}`}`);
  if (move) return known('moved', move);
  if (outcome?.guards?.length) return known('refused', outcome.guards.map(guardLabel).join(', '));
  const changes = changesOf(source, before.context, step.context);
  if (changes) return known('changed', changes);
  const place = target.length > 0 ? `by ${target.join('/')}` : `in ${state}`;
  return known(outcome?.taken === false ? 'unhandled' : 'handled', place);
}

function callerText(source: EntitySource, caller: unknown): string {
  const { by } = encodeFields(source, { by: caller });
  if (typeof by === 'string') return by;
  if (!isObject(by) || isTaggedValue(by)) return previewOf(by);
  const parts = Object.entries(by);
  return parts.map(([name, part]) => (typeof part === 'string' ? part : `${name} ${previewOf(part, 30)}`)).join(', ');
}

function eventText({ machine, version }: EntitySource, step: EntityStep): string {
  if (!step.event) return step.kind;
  const { type } = step.event;
  const hasChart = step.version === version && step.target.length === 0;
  const chart = hasChart ? describeLogic({ logic: machine } as unknown as ActorLike).chart : undefined;
  return eventLabel({ type, chart, delayMs: undefined });
}

/** Describes a step in one line of a bounded size. */
export function rowOf(source: EntitySource, step: EntityStep, before: StepOrigin | undefined): EntityRow {
  const { sequence, at, kind, sender, by, event } = step;
  const outcome = outcomeOfStep(source, step, before);
  const error =
    errorWithCause(step) ?? (event?.type.startsWith('xstate.error.') ? errorText(source, event.error) : undefined);
  return {
    ...{ sequence, at, kind, sender, ...outcome },
    event: shownText(source, eventText(source, step)),
    summary: shownText(source, outcome.summary),
    by: by === undefined ? undefined : shownText(source, callerText(source, by)),
    error: error && shownText(source, error),
    calls: step.calls?.map((call) => ({
      ...call,
      id: shownText(source, call.id),
      error: call.error && shownText(source, call.error),
      cause: call.cause && shownText(source, call.cause),
    })),
  };
}

const errorText = (source: EntitySource, error: unknown): string =>
  isError(error) || typeof error === 'string' ? describeError(error) : previewOf(encodeFields(source, { error }).error);

function refusalSentences(guards: Refusal['guards']): string {
  const names = new Map(guards.map(({ transition, condition }) => [transition, guardLabel(condition)]));
  const askedFor = (ref: string) => guards.filter(({ transition }) => transition === ref);
  return Array.from(names, ([ref, name]) => explainFalseGuard(name, askedFor(ref)).sentence).join(' ');
}

/** Describes a step with its values. `scale` multiplies their limits. */
export function recordOf(
  source: EntitySource,
  step: EntityStep,
  before: StepOrigin | undefined,
  { guards, caveat }: Refusal,
  scale = 1,
): EntityRecord {
  const { event, input, by, key, version } = step;
  const encode = (value: unknown) => (value === undefined ? undefined : encodeFields(source, value, scale));
  return {
    ...{ version, caveat, guards: [...guards], state: step.value, from: before?.value },
    reason: caveat ? undefined : refusalSentences(guards),
    key: key && shownText(source, key),
    payload: encode(event ?? (input === undefined ? undefined : { input })),
    further: encode(step.further?.map((each) => each.event)),
    isCut: step.isCut,
    caller: isObject(by) ? encode(by) : undefined,
    before: encode(before?.context),
    context: encode(step.context),
  };
}
