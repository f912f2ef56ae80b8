import type { Draws } from '@synod/protocol/internal/trace';
import { SourceCode, sourceOf, stringLiteral } from '@synod/protocol/internal/values';
import type { ExpectedValues } from './expected-values.ts';
import type { ActorRecord, ReplayedActor } from './replay-steps.ts';
import { RANDOM_NAME } from './run.ts';
import { beginsStepOf, recordedEffects } from './step-effects.ts';
import type { TestValues } from './value-code.ts';

const OMISSIONS: Readonly<Record<string, string>> = {
  hidden: 'A step drew random values that may be part of a hidden value, so they were not recorded.',
  start: 'The inspector was attached after the first context was computed, so the draws for it are missing.',
  size: 'A step drew more random values or times than a record holds.',
  date: 'A step read the time through a subclass of Date, which a replay cannot reach.',
};

const KINDS = ['random', 'uuid', 'bytes', 'order', 'now', 'date', 'performanceNow'] as const;

/**
 * Shortens the draws of one kind. A replay repeats the last reading of a clock, and needs only the ends of the dates.
 */
function shortened(kind: keyof Draws, list: readonly unknown[]): readonly unknown[] {
  if (kind === 'date') return [...new Set(list as number[])].sort((a, b) => a - b);
  return /now$/i.test(kind) ? list.slice(0, list.findLastIndex((each) => each !== list.at(-1)) + 2) : list;
}

/** Joins the draws of some records. Undefined if there are none. */
export function drawsIn(records: readonly ActorRecord[], values: TestValues): Draws | undefined {
  const all = records.flatMap(({ record }) => ('draws' in record && record.draws) || []);
  for (const { omitted } of all)
    if (omitted) values.warnings.add(`${OMISSIONS[omitted] ?? 'Some draws were not recorded.'} The test may fail.`);
  const kinds = KINDS.map(
    (kind) =>
      [
        kind,
        shortened(
          kind,
          all.flatMap((each): readonly unknown[] => each[kind] ?? []),
        ),
      ] as const,
  );
  for (const value of all.flatMap(({ random = [], uuid = [] }) => [...random, ...uuid])) values.given.add(value);
  if (new Set(all.flatMap(({ date = [] }) => date)).size > 1)
    values.warnings.add('The clock moved between two calls of `new Date()`. The test may fail if that matters.');
  const drawn = kinds.filter(([, list]) => list.length > 0);
  return drawn.length > 0 ? Object.fromEntries(drawn) : undefined;
}

/** A file's name. That of a dependency begins with its package, unless Vite has bundled it under the package's name. */
const shortFileName = (file: string): string =>
  /.*\/node_modules\/(.*)/.exec(file)?.[1]?.replace(/^\..*\//, '') ?? file.replace(/.*\//, '');

/** Says what the replayed machines may depend on, although the trace does not have it. */
export function outerWarnings(replayed: readonly ActorRecord[]): readonly string[] {
  const spawns = replayed.flatMap(({ record }) => (record.type === 'spawn' ? [record] : []));
  if (!spawns[0]?.draws)
    return ['The trace has no random values or times. If the machine uses them, the test may fail.'];
  const hasDrawn = replayed.some(
    ({ record }) => 'draws' in record && (record.draws?.random || record.draws?.order || record.draws?.omitted),
  );
  const names = new Set(
    spawns.flatMap(({ outer = [] }) => outer).filter((name) => !hasDrawn || !RANDOM_NAME.test(name)),
  );
  const list = [...names].map(stringLiteral).join(', ');
  const files = new Set(spawns.flatMap(({ exported }) => exported?.drawingFiles ?? []));
  return [
    ...(list ? [`The machine's code uses ${list} from outside. The test fails if it gets other values there.`] : []),
    ...[...files].map(
      (file) =>
        `${stringLiteral(shortFileName(file))} drew a random value or read the clock while it loaded. The test may fail if the machine uses that value.`,
    ),
  ];
}

/** The line that checks the output of a machine that has finished by `end`, which may be the index of a root's stop. */
export function outputChecks(tree: readonly ActorRecord[], actor: ReplayedActor, end: number, values: ExpectedValues) {
  const stop = tree.find((each) => each.actor === actor && each.record.type === 'stop' && each.index <= end)?.record;
  if (!stop || !('output' in stop) || actor.spawn.serialized) return [];
  return [`expect(snapshot.output).toEqual(${sourceOf(values.of(stop.output, 'snapshot.output', ''), 0, 30)});`];
}

/** The lines that check `run.effects` after the actor's steps that begin in the range of records. */
export function effectChecks(
  tree: readonly ActorRecord[],
  actor: ReplayedActor,
  [from, to]: readonly [number, number],
  values: ExpectedValues,
): readonly string[] {
  const { spawn } = actor;
  const starts = tree.filter(({ record }) => beginsStepOf(record, spawn.actor)).map(({ index }) => index);
  const [first = to, end = Number.POSITIVE_INFINITY] = [from, to].map((at) => starts.find((index) => index >= at));
  const records = tree.filter(({ index }) => first <= index && index < end).map(({ record }) => record);
  const anything = new SourceCode('expect.anything()');
  const known = new Set(tree.flatMap(({ actor }) => [actor.name, actor.spawn.identity?.id]));
  const name = (text: string, code: string) => (known.has(text) ? values.of(text, code, '') : anything);
  const event = (value: unknown, code: string) => {
    if (value === undefined) return anything;
    // `serialize` may have changed the fields.
    if (spawn.serialized) return new SourceCode('expect.objectContaining', [{ type: Object(value).type }]);
    return values.of(value, code, '');
  };
  const message = (each: { readonly to?: string; readonly event: unknown }, code: string) => ({
    ...(each.to !== undefined && { to: name(each.to, `${code}.to`) }),
    event: event(each.event, `${code}.event`),
  });
  const effects = recordedEffects(records, spawn.actor);
  const { actions, params, emitted, sent, delayed, started, inputs, stopped, timers, cancelled } = effects;
  const isProvided = spawn.exported?.provided?.some((each) => each.startsWith('delays.'));
  // The trace lacks the start of a child that a filter omits.
  const mayLackChild = spawn.filtered && /"spawnChild"|"\$":"actor"/.test(JSON.stringify(records));
  const expected = {
    actions,
    params: params?.map(({ action, params }, at) => ({
      action,
      params:
        params === undefined || spawn.serialized ? anything : values.of(params, `effects.params[${at}].params`, ''),
    })),
    emitted: emitted?.map((each, at) => event(each, `effects.emitted[${at}]`)),
    sent: sent?.map((each, at) => message(each, `effects.sent[${at}]`)),
    delayed: delayed?.map((each, at) => message(each, `effects.delayed[${at}]`)),
    started: started?.map((each) => name(each, '')),
    inputs: inputs?.map(({ of, input }, at) => ({
      of: name(of, ''),
      input: spawn.serialized ? anything : values.of(input, `effects.inputs[${at}].input`, ''),
    })),
    stopped: stopped?.map((each) => name(each, '')),
    timers: timers?.map((delay) => (Number.isInteger(delay) ? delay : values.of(delay, '', ''))),
    cancelled: cancelled?.map((id) => values.of(id, '', 'id')),
  };
  const unknown = [
    ...(spawn.simulated ? ['actions', 'params'] : []),
    ...(mayLackChild ? ['started'] : []),
    ...(mayLackChild || (spawn.filtered && started) ? ['inputs'] : []),
    // A persisted snapshot has no timers.
    ...((spawn.resumed && cancelled) || isProvided ? ['cancelled'] : []),
    ...(isProvided ? ['delayed', 'timers'] : []),
  ];
  const compared = Object.entries(expected).filter(([kind, value]) => value !== undefined && !unknown.includes(kind));
  const matcher = `toEqual(${sourceOf(Object.fromEntries(compared), 0, 30)});`;
  if (unknown.length === 0) return [`expect(effects).${matcher}`];
  return [
    `// The test cannot repeat these effects as they were recorded, so it does not compare them: ${unknown.join(', ')}.`,
    `expect({ ...effects, ${unknown.map((kind) => `${kind}: undefined`).join(', ')} }).${matcher}`,
  ];
}
