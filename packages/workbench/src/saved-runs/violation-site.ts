import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { isLibrary } from '@synod/files/internal/modules';
import type { DescribedFact, Diagnosis, RecordRange } from '@synod/inspector/internal';
import type { TraceRecord } from '@synod/protocol';
import type { SourcePosition } from '@synod/protocol/internal/trace';
import { unlessThrown } from '@synod/statechart/internal';
import {
  type App,
  type AppFailure,
  type AppRun,
  type Blame,
  blameOf,
  ChartSource,
  followSteps,
  partNamedIn,
} from '@synod/testgen/internal';
import { asRecord } from '@synod/testgen/internal/as-record';
import type { AnyStateMachine } from 'xstate';
import type { PropertyRead } from '../diagnosis/app-evidence.ts';

/** The node that stands for a machine in the recording of a run. */
export const nodeOfMachine = (name: string): string => name.match(/\w+/g)?.join('-') ?? 'app';

/** Finds the root actor and the record of a value that a property read. `main` is the node of the checked machine. */
function factOf({ path, label, text }: PropertyRead, records: readonly TraceRecord[], main: string): DescribedFact {
  const own = path[0] === 'after' ? path.slice(1) : path;
  const [node, [part, ...inner]] = own[0] === 'machines' ? [nodeOfMachine(own[1] ?? ''), own.slice(2)] : [main, own];
  const root = records.findLast((each) => each.type === 'spawn' && each.node === node && !each.parent);
  if (root?.type !== 'spawn' || (part !== 'context' && part !== 'value')) return { label, value: text };
  let record = records.indexOf(root);
  let before = '';
  for (const [at, each] of records.entries()) {
    if (!(each === root || each.type === 'transition') || !('state' in each) || each.actor !== root.actor) continue;
    const fields = asRecord(each.type === 'spawn' ? each.context : each.changed);
    const value =
      part === 'value' ? each.state : inner.reduce<unknown>((holder, key) => asRecord(holder)[key] ?? holder, fields);
    const isWritten = part === 'value' || Object.keys(fields).some((key) => key === (inner[0] ?? key));
    if (isWritten && JSON.stringify(value) !== before) [record, before] = [at, JSON.stringify(value)];
  }
  return { actor: root.actor, label, value: text, record, ...(part === 'context' && { path: inner }) };
}

const beginsEntry = (record: TraceRecord): boolean =>
  record.type === 'receive' ? record.event.type !== 'xstate.stop' : record.type === 'drop' || record.type === 'note';

type BlamedRecord = { readonly part: Blame['part']; readonly record: number } | undefined;

/** Finds the record of the transition that is to blame, or of the event that its guard refused. */
export function blamedRecord(
  records: readonly TraceRecord[],
  app: App,
  failure: AppFailure,
  main: string,
): BlamedRecord {
  const blame = blameOf(app, followSteps(app, failure.input, failure.steps), failure);
  if (!blame) return undefined;
  const { step, member, actor, transition } = blame;
  const node = member.name ? nodeOfMachine(member.name) : main;
  const isActor = (address: string) =>
    records.some(
      (each) =>
        each.type === 'spawn' &&
        each.actor === address &&
        (each.parent ? each.identity?.id === actor.ref.id : actor.path === ''),
    );
  const own = [...records.entries()].flatMap(([index, each]) =>
    each.type === 'transition' && each.at === step && each.node === node && isActor(each.actor)
      ? { index, taken: each.transitions }
      : [],
  );
  const found = own.findLast(({ taken }) => taken.includes(transition)) ?? own[0];
  return found && { part: blame.part, record: found.index };
}

/**
 * Finds the event that breaks a rule in the last step, which begins at the record `from`. It is that of the record
 * `blamed`, or the last one that changes a value that the rule read, or the one that throws or is lost.
 * If none is known, it is the event with which the step begins.
 */
export function breakingEvent(
  records: readonly TraceRecord[],
  from: number,
  {
    kind,
    reads,
    blamed,
  }: { readonly kind: string; readonly reads: readonly PropertyRead[]; readonly blamed: BlamedRecord },
  main: string,
): { readonly at: RecordRange; readonly facts: readonly DescribedFact[] } {
  const read = reads.map((each) => factOf(each, records, main));
  const written = Math.max(-1, ...read.map(({ record = -1 }) => record));
  const isChanged = ({ record = -1 }: DescribedFact) => record >= from;
  // With `&&` and `||`, the last value that was read decides.
  const facts = read.map((fact) => ({ ...fact, isWrong: isChanged(fact) || fact === read.at(-1) }));
  const candidates = [
    blamed?.record ?? -1,
    written,
    kind === 'error' ? records.findIndex(({ type }, at) => at >= from && type === 'crash') : -1,
    kind === 'stopped' ? records.findLastIndex(({ type }) => type === 'drop') : -1,
    records.findIndex((each, at) => at >= from && each.type === 'transition'),
  ];
  const cause = candidates.find((index) => index >= from) ?? -1;
  const actor = asRecord(records[cause]).actor;
  const isOwn = (each: TraceRecord, type: string) => each.type === type && asRecord(each).actor === actor;
  if (records[cause]?.type === 'drop') return { at: [cause, cause + 1], facts };
  const start = records.findLastIndex((each, at) => at <= cause && isOwn(each, 'receive'));
  if (start < from) return { at: [Math.min(from, records.length - 1), records.length], facts };
  const next = records.findIndex((each, at) => at > cause && isOwn(each, 'receive'));
  const last = records.findLastIndex((each, at) => (next < 0 || at < next) && isOwn(each, 'transition'));
  // The step's timers, and the starts and stops of its children, follow its last transition.
  const end = records.findIndex((each, at) => at > Math.max(last, cause) && beginsEntry(each));
  return { at: [start, end < 0 ? records.length : end], facts };
}

/** The message of the error in a run's last step. Unlike that of the violation, it has the ids of the chart. */
export const errorAtEndOf = (app: App, { input, steps }: AppRun): string | undefined =>
  unlessThrown(
    () =>
      followSteps(app, input, steps)
        .at(-1)
        ?.members.find(({ error }) => error)?.error?.message,
  );

/**
 * The line that is to blame, and then the line of each record that has an error or exactly one transition.
 * `machines` has the root machine of each node.
 */
export function sourcesOfSteps(
  records: readonly TraceRecord[],
  machines: ReadonlyMap<string, AnyStateMachine>,
  { module, name }: { readonly module: string; readonly name: string },
  message: string,
  blamed: BlamedRecord,
): NonNullable<Diagnosis['sources']> {
  const source = new ChartSource(module, name);
  const sourceOf = (part: Blame['part'], record: number) => {
    const { file, line } = source.locate(part);
    return { file: resolve(file), line, column: 1, record };
  };
  const sources = records.flatMap((each, record) => {
    if (each.type === 'crash' && each.thrownAt && !isLibrary(each.thrownAt.file)) return { ...each.thrownAt, record };
    // XState reports no transition for a step that throws, but the error's message names it.
    const ref =
      each.type === 'transition'
        ? each.transitions.length === 1 && each.transitions[0]
        : each.type === 'crash' && message;
    const machine = machines.get(each.node);
    const part = ref && machine && partNamedIn(ref, machine);
    return part ? sourceOf(part, record) : [];
  });
  return blamed ? [sourceOf(blamed.part, blamed.record), ...sources] : sources;
}

/** The line of a module that has a property's name in quotes. */
export function sourceOfRule(name: string, module: string): SourcePosition | undefined {
  const file = resolve(module.replace(/#[^/\\]*$/, ''));
  const lines = unlessThrown(() => readFileSync(file, 'utf8').split('\n')) ?? [];
  const at = lines.findIndex((line) => [...'\'"`'].some((quote) => line.includes(quote + name + quote)));
  return at < 0 ? undefined : { file, line: at + 1, column: 1 };
}
