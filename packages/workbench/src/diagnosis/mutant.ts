import type { ComparedValue, Diagnosis, MutatedStep } from '@synod/inspector/internal';
import type { Address, ClusterConfiguration, Protocol } from '@synod/protocol';
import { toTimedEvent } from '@synod/protocol/internal/define';
import { durableState, type HostStep, Stepper, type TimerEffect } from '@synod/protocol/internal/host';
import { redactValue } from '@synod/protocol/internal/secrets';
import { describeState, plainJson, VIEWER_LIMITS } from '@synod/protocol/internal/trace';
import type { Mutant } from '@synod/protocol/internal/verify';
import { describeError, unlessThrown } from '@synod/statechart/internal';
import { type Fields, missedEffect, type RepeatedStep, repeat, withDiskOfCrash } from './repeat.ts';
import type { RunStates, ViewChange } from './run-states.ts';
import { describeDifferences, describeValue, isSameValue } from './values.ts';

/** A mutant, and the protocol from which it is derived. */
export interface Mutation {
  readonly mutant: Mutant;
  readonly original: Protocol;
}

const MAX_ROWS = 3;
const MAX_FIELDS = 3;
/** The maximum number of mutated steps for which the original's behaviour is kept. */
const MAX_DETAILED = 50;

/**
 * Gives each event of a mutant's run to the original too, in the same state, and reports where the two differ. A run
 * that `isStuck` may lack the step that differs, because a timeout that does nothing is no step of a model.
 */
export function compareWithOriginal(
  { mutant, original }: Mutation,
  run: RunStates,
  { members }: ClusterConfiguration,
  isStuck: boolean,
): Pick<Diagnosis, 'deciding' | 'mutatedSteps'> {
  const mutated = mutant.mutate(original);
  const steppers = [new Stepper(mutated), new Stepper(original)] as const;
  const compare = (change: ViewChange) =>
    compareChange(steppers, change, members.find(({ address }) => address === change.actor)?.input, run);
  const replaced = replacedRules(mutated, original);
  // A mutant that rebuilds the machine has new copies of rules that it does not change.
  const isProvided = replaced.length > 0 && mutated.machine.config === original.machine.config;
  const note = isProvided ? `${mutant.mistake} Changed in the code: “${replaced.join('”, “')}”.` : mutant.mistake;
  const mutatedSteps: MutatedStep[] = [];
  const timers = new Map<string, { readonly actor: Address; readonly timer: TimerEffect }>();
  let deciding: Diagnosis['deciding'];
  for (const change of run.changes.filter(({ view }) => view.role === mutant.role)) {
    const { record, actor, event } = change;
    const { rows, ours, theirs } = compare(change);
    for (const [key, each] of timers)
      if (each.actor === actor && (!event || (each.timer.kind === 'setTimer' && each.timer.event.type === event.type)))
        timers.delete(key);
    for (const timer of ours?.timers ?? []) timers.set(`${actor} ${timer.id}`, { actor, timer });
    if (rows.length === 0) continue;
    deciding ??= { record, comparedWith: 'original', rows, note };
    const isDetailed = ours && theirs && event && mutatedSteps.length < MAX_DETAILED;
    mutatedSteps.push({
      record,
      ...(isDetailed && {
        emitted: extraEmits(ours, theirs, run),
        original: { ...originalStep(ours, theirs, run), replaced },
      }),
    });
  }
  let strongest = 0;
  for (const { actor, timer } of isStuck && !deciding ? timers.values() : []) {
    const [last] = run.historyOf(actor);
    if (!last?.up || timer.kind !== 'setTimer') continue;
    const { rows, ours, theirs } = compare({ ...last, previous: last, event: toTimedEvent(timer.event, 0) });
    const effect = ours && theirs && rows.length > 0 ? missedEffect(actor, ours, theirs, run) : 0;
    if (effect <= strongest) continue;
    strongest = effect;
    const pending = rows.map((row) => ({ ...row, label: `${row.label} on its next timeout` }));
    deciding = { record: last.record, comparedWith: 'original', rows: pending, note };
  }
  return { deciding, mutatedSteps };
}

/** Repeats a start, step or crash with the mutant and with the original. */
function compareChange(
  [mutated, original]: readonly [Stepper, Stepper],
  change: ViewChange,
  input: object | undefined,
  run: RunStates,
): { readonly rows: readonly ComparedValue[]; readonly ours?: RepeatedStep; readonly theirs?: RepeatedStep } {
  const repeated = withDiskOfCrash(mutated, change, input);
  const theirs = unlessThrown(() => repeat(original, repeated, input));
  if (!theirs) return { rows: [] };
  let ours: RepeatedStep;
  try {
    ours = repeat(mutated, repeated, input);
  } catch (error) {
    return { rows: [{ label: 'error', actual: redactValue(describeError(error)), expected: 'none' }] };
  }
  const forgotten = change.up
    ? []
    : original.protocol.durable.filter((field) => !mutated.protocol.durable.includes(field));
  const kept = ({ view }: ViewChange) => durableState(forgotten, view.context as Fields);
  const lost = compareFields(kept(change), kept(change.previous ?? change), run).slice(0, MAX_ROWS);
  return { rows: lost.length > 0 ? lost : compareSteps(ours, theirs, change, run), ours, theirs };
}

/** The fields of `context` that have another value in `other`. */
const differing = (context: Fields, other: Fields): Fields =>
  Object.fromEntries(Object.entries(context).filter(([field, value]) => !isSameValue(value, other[field])));

const routesOf = (outputs: HostStep['outputs']) =>
  outputs.flatMap((each) => (each.kind === 'send' ? [each.to, each.message.type] : []));

const extraEmits = (ours: HostStep, theirs: HostStep, { redact }: RunStates) =>
  ours.outputs.flatMap((each) =>
    each.kind === 'emit' && !theirs.outputs.some((other) => isSameValue(each, other))
      ? (plainJson(redact(each.event), VIEWER_LIMITS) as { type: string })
      : [],
  );

/** A step's first message and its receiver, for templates. Context fields with the same names take precedence. */
function firstSendOf(outputs: HostStep['outputs'], context: Fields, { redact }: RunStates): object {
  const send = outputs.find((each) => each.kind === 'send');
  const { sent = send?.message ?? null, to = send?.to ?? null } = context;
  return plainJson(redact({ sent, to }), VIEWER_LIMITS) as object;
}

const originalStep = (ours: HostStep, { snapshot, transitions, outputs }: RepeatedStep, run: RunStates) => ({
  state: snapshot.value,
  transitions,
  firstSend: firstSendOf(outputs, snapshot.context, run),
  hasSameMessages: isSameValue(routesOf(ours.outputs), routesOf(outputs)),
  context: plainJson(run.redact(differing(snapshot.context, ours.snapshot.context)), VIEWER_LIMITS) as object,
});

/** Compares two contexts. Short values come first, because they are the easiest to read. */
function compareFields(ours: Fields, theirs: Fields, { redact }: RunStates): ComparedValue[] {
  return describeDifferences('', differing(ours, theirs), differing(theirs, ours), redact)
    .map(({ label, one, other }) => ({ label, actual: one, expected: other }))
    .filter(({ actual, expected }) => actual !== expected)
    .sort((a, b) => a.actual.length + a.expected.length - b.actual.length - b.expected.length);
}

function compareSteps(ours: HostStep, theirs: HostStep, { up, previous }: ViewChange, run: RunStates): ComparedValue[] {
  const row = (label: string, describe: (step: HostStep, other: HostStep) => string) => {
    const actual = describe(ours, theirs) || 'nothing';
    const expected = describe(theirs, ours) || 'nothing';
    return actual === expected ? [] : [{ label, actual, expected }];
  };
  const regions = ({ snapshot }: HostStep) => describeState(snapshot.value).split(' & ');
  const state = row('state', (step, other) =>
    regions(step)
      .filter((each) => !regions(other).includes(each))
      .join(', '),
  );
  const outputs = (label: string, kind: string) =>
    !up || isSameValue(ours.outputs, theirs.outputs)
      ? []
      : row(label, (step, other) => describeOutputs(step, other, kind, run));
  const sends = outputs('sends', 'send');
  // Beside another state and other messages, a field that is nested, cleared or written by only one step adds little.
  const before = (state.length > 0 && sends.length > 0 && previous?.view.context) as Fields | false;
  const isTelling = (field: string) =>
    !before || [ours, theirs].every(({ snapshot }) => !isSameValue(snapshot.context[field], before[field]));
  const telling = ({ snapshot }: HostStep) =>
    Object.fromEntries(Object.entries(snapshot.context).filter(([field]) => isTelling(field)));
  const fields = compareFields(telling(ours), telling(theirs), run).filter(
    ({ label, actual }) => !before || !(label.includes('.') || actual === 'empty'),
  );
  const rows = [...state, ...sends, ...(sends.length > 0 ? [] : outputs('tells its app', 'emit')), ...fields].slice(
    0,
    MAX_ROWS,
  );
  if (rows.length > 0 || !up) return rows;
  if (!isSameValue(ours.outputs, theirs.outputs) && isSameValue(run.redact(ours.outputs), run.redact(theirs.outputs)))
    return [{ label: 'sends', actual: 'a secret', expected: 'another secret' }];
  return row('timers', ({ timers }) =>
    timers
      .map((timer) =>
        timer.kind === 'setTimer' ? `${timer.id} in ${describeValue(timer.delayMs)} ms` : `cancels ${timer.id}`,
      )
      .join('; '),
  );
}

/** Lists a step's outputs. If the other step has one of the same type, the fields that differ are shown. */
function describeOutputs(step: HostStep, other: HostStep, kind: string, { redact }: RunStates): string {
  const outputsOf = ({ outputs }: HostStep) =>
    outputs
      .filter((output) => output.kind === kind)
      .map((output) =>
        output.kind === 'send'
          ? { to: `${output.to}${output.early ? ' before its write' : ''}`, body: redact(output.message) }
          : { to: '', body: redact(output.event) },
      );
  const receivers = new Map<string, string[]>();
  for (const { to, body } of outputsOf(step)) {
    const twins = outputsOf(other).filter((each) => each.to === to && each.body.type === body.type);
    const twin = twins.find((each) => isSameValue(each.body, body)) ?? twins[0];
    const fields = describeDifferences('', body, twin?.body ?? body).map(
      ({ label, one }) => `${label.replace(/^.*\]\./, '')} ${one}`,
    );
    const text = fields.length > 0 ? `${body.type} (${fields.slice(0, MAX_FIELDS).join(', ')})` : body.type;
    receivers.set(text, [...(receivers.get(text) ?? []), to]);
  }
  return [...receivers].map(([text, to]) => (kind === 'send' ? `${text} to ${to.join(', ')}` : text)).join('; ');
}

/** The guards, actions and delays that a mutant replaces. */
const replacedRules = ({ machine }: Protocol, original: Protocol): string[] =>
  (['guards', 'actions', 'delays'] as const).flatMap((kind) =>
    Object.entries(original.machine.implementations[kind]).flatMap(([name, rule]) =>
      rule === machine.implementations[kind][name] ? [] : name,
    ),
  );
