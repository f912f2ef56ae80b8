import { isDeepStrictEqual } from 'node:util';
import { SECRET_PLACEHOLDER } from '@synod/protocol/internal/secrets';
import { sourceOf, stringLiteral } from '@synod/protocol/internal/values';
import { isError } from '@synod/statechart/internal';
import { stateText } from '../../model/app/entity-status.ts';
import { ExpectedValues } from '../../model/app/expected-values.ts';
import { fieldCode } from '../../model/app/generated-values.ts';
import { testFileOf } from '../../model/app/replay-file.ts';
import type { ReplayTest } from '../../model/app/replay-test.ts';
import { decodeFieldName, type EncodedFields } from '../../model/app/values.ts';
import { type EntitySource, type StoredStep, shownText } from './source.ts';
import { rangeFrom } from './stored-history.ts';
import { call, snapshotCode, TestScript } from './test-script.ts';
import { decodeWhole, encodeWhole, isNullish, redacted, statesOf, VARYING, withVaryingParts } from './test-values.ts';

/** A test covers the first of these numbers of records whose values stay within `MAX_CHARACTERS`, or else the last. */
const RECORD_COUNTS = [200, 20, 2];
const MAX_CHARACTERS = 1_000_000;

/** A field whose check would be longer is compared only at the end of the test. */
const MAX_STEP_CHECK = 400;
const MAX_LAST_CHECK = 200_000;

/** Writes a Vitest test that repeats an entity's stored steps up to the record `sequence`. */
export async function historyTest(source: EntitySource, id: string, sequence: number): Promise<ReplayTest> {
  for (const count of RECORD_COUNTS) {
    let steps = [] as StoredStep[];
    let size = 0;
    await source.read(id, rangeFrom(sequence - count + 1), (step) => {
      // Earlier steps belong to another machine, or do not lead to this state.
      if (/^(start|created|migrated)$/.test(step.kind) || step.version !== steps[0]?.version) [steps, size] = [[], 0];
      steps.push(step);
      size += JSON.stringify(encodeWhole(source, { event: step.event, actor: step.actor })).length;
      return step.sequence < sequence && (size <= MAX_CHARACTERS || count === RECORD_COUNTS.at(-1));
    });
    if (steps.at(-1)?.sequence === sequence) return new HistoryTestWriter(source, id, steps).write();
  }
  throw new Error('The record is no longer stored.');
}

function valueChecks(subject: string, value: unknown): string[] {
  // The rehearsal has already marked the values that vary.
  const values = new ExpectedValues();
  return [
    `expect(${subject}).toEqual(${sourceOf(values.of(value, subject, ''), 0, subject.length + 20)});`,
    ...values.extraChecks,
  ];
}

const recordName = ({ sequence, event, kind }: StoredStep): string =>
  `record ${sequence} (${stringLiteral(event?.type ?? kind)})`;

class HistoryTestWriter {
  readonly #source: EntitySource;
  readonly #id: string;
  readonly #steps: readonly StoredStep[];
  readonly #last: StoredStep;
  readonly #script: TestScript;
  readonly #warnings = new Set<string>();
  readonly #lines: string[] = [];
  #time: number | undefined;

  constructor(source: EntitySource, id: string, steps: readonly StoredStep[]) {
    this.#source = source;
    this.#id = id;
    this.#steps = steps;
    this.#last = steps.at(-1) as StoredStep;
    this.#script = new TestScript(source, id, this.#last.version);
  }

  write(): ReplayTest {
    const { name } = this.#source;
    const last = this.#last;
    const warnings = this.#warnings;
    warnings.add(`Export the machine of the entities ${stringLiteral(name)}, and correct its import here.`);
    if (!this.#script.isRehearsed)
      warnings.add(
        `Version ${last.version} took these steps, and the app runs another. Times and random values may differ.`,
      );
    for (const [at, step] of this.#steps.entries()) {
      const before = this.#steps[at - 1];
      if (step.isCut) warnings.add(`A part of the payload of ${recordName(step)} was not stored.`);
      if (before) this.#continue(step, before);
      else this.#begin(step);
    }
    const checks = [
      `expect(snapshot.value).toEqual(${sourceOf(last.value)});`,
      ...valueChecks('snapshot.context', this.#lastContext()),
    ];
    if (this.#lines.some((line) => line.includes(SECRET_PLACEHOLDER)))
      warnings.add(`Hidden values appear as ${SECRET_PLACEHOLDER}. Replace them if the machine depends on them.`);
    if (this.#script.drawsRandomNumbers)
      warnings.add('The machine calls Math.random. A check that depends on it may fail.');
    const starts = this.#lines.flatMap((line, at) => (line.startsWith('run = ') ? [at] : []));
    const lines = this.#lines.map((line, at) =>
      at === starts[0] ? `${starts.length > 1 ? 'let' : 'const'} ${line}` : line,
    );
    const code = testFileOf({
      ...{ warnings, checks, module: name, name: undefined, actor: 'run.actor()', replay: () => lines },
      title: `${name} ${this.#id} is in ${stateText(last.value)} after record ${last.sequence}`,
      needs: { clock: true, callers: this.#script.hasCallers },
    });
    return { code, file: `${name}.replay.test.ts`, warnings: [...warnings] };
  }

  #lastContext(): object {
    const fields = Object.entries(this.#contextOf(this.#last)).map(([field, value]) => {
      if (JSON.stringify(value).length <= MAX_LAST_CHECK) return [field, value];
      this.#warnings.add(`The field ${stringLiteral(field)} is too large to be compared.`);
      return [field, VARYING];
    });
    return Object.fromEntries(fields);
  }

  #contextOf(holder: { readonly context: unknown } | undefined): EncodedFields {
    return encodeWhole(this.#source, holder?.context);
  }

  #add({ at }: StoredStep, ...lines: string[]): void {
    if (this.#lines.length > 0) this.#lines.push('');
    if (at !== this.#time) this.#lines.push(`${call('vi.setSystemTime', new Date(at).toISOString())};`);
    this.#time = at;
    this.#lines.push(...lines);
  }

  #begin(step: StoredStep): void {
    if (step.kind !== 'created') {
      this.#warnings.add(`The test starts from the stored snapshot of ${recordName(step)}.`);
      return this.#restore(step);
    }
    const { code, error } = this.#script.start(step, 'input');
    if (error !== undefined || !this.#hasStatesOf(step)) return this.#skip(step);
    this.#add(step, `run = replayMachine(machine, ${code});`, ...this.#stateChecks(step, undefined));
    this.#checkContext(step, undefined);
  }

  #restore(step: StoredStep): void {
    const { code, error } = this.#script.start(step, 'snapshot');
    if (error !== undefined) this.#warnings.add(`The snapshot of ${recordName(step)} does not fit the app's machine.`);
    this.#add(step, `run = replayMachine(machine, ${code});`);
  }

  #warnOfDivergence(step: StoredStep, consequence: string): void {
    this.#warnings.add(`A replay of ${recordName(step)} has another result. ${consequence}`);
    this.#warnings.add(
      "Such a step depends on a hidden value, on an object's class, on something outside the machine, or on code that has changed.",
    );
  }

  #skip(step: StoredStep): void {
    this.#warnOfDivergence(step, 'The test skips it, and goes on from its stored snapshot.');
    this.#restore(step);
  }

  #skipError(step: StoredStep, lines: readonly string[]): void {
    this.#add(step, ...lines.map((line) => line.replace(/^/gm, '// ')));
    this.#warnings.add(
      `The history lacks the class of the error in ${recordName(step)}. If the machine uses instanceof, enable the commented step, and put in your class.`,
    );
    this.#skip(step);
  }

  #continue(step: StoredStep, before: StoredStep): void {
    if (step.kind === 'failed' && step.event) return this.#fail(step, before);
    if (!step.event || step.kind === 'parked') {
      if (!isDeepStrictEqual(step.actor.snapshot, before.actor.snapshot)) this.#restore(step);
      return;
    }
    const { code, error, can } = this.#script.take(step, step.kind === 'timer');
    const asks = can ? [`expect(${can}).toBe(${step.outcome?.taken});`] : [];
    const states = this.#stateChecks(step, before);
    if (error !== undefined || !this.#hasStatesOf(step)) {
      if (isError(step.event.error)) return this.#skipError(step, [`${code};`, ...states]);
      if (step !== this.#last) return this.#skip(step);
      this.#warnOfDivergence(step, 'The test expects the stored result, so it may fail.');
      return this.#add(step, ...asks, `${code};`, ...states);
    }
    const isInvisible = states.length === 0 && isDeepStrictEqual(step.context, before.context);
    this.#add(step, ...(isInvisible ? asks : []), `${code};`, ...states);
    this.#checkContext(step, before);
  }

  #fail(step: StoredStep, before: StoredStep): void {
    // A step whose action threw was stored, and then undone.
    if (!isDeepStrictEqual(step.actor.snapshot, before.actor.snapshot)) this.#restore(step);
    if (before.kind === 'failed' && before !== this.#steps[0] && this.#failureOf(before) === this.#failureOf(step))
      return;
    const isTimer = step.actor.timers.some(({ event }) => isDeepStrictEqual(event, step.event));
    const { code, error } = this.#script.take({ ...step, further: [] }, isTimer);
    const message = error && shownText(this.#source, error);
    if (message && (step.error?.includes(message) || step.event?.type.startsWith('xstate.error.'))) {
      const hasMessage = message === error && (step.event?.error === undefined || isError(step.event.error));
      return this.#add(step, `expect(() => ${code}).toThrow(${hasMessage ? stringLiteral(message) : ''});`);
    }
    const reason = stringLiteral(shownText(this.#source, step.error ?? ''));
    this.#warnings.add(
      `The test does not repeat the failure ${reason}. If an action threw it, enable the line with withActions.`,
    );
    this.#add(step, `run.withActions(() => ${code});`.replace(/^/gm, '// '));
    this.#script.start(step, 'snapshot');
  }

  #failureOf({ event, by, target, error }: StoredStep): string {
    return sourceOf(redacted(this.#source, { event, by, target, error }));
  }

  #hasStatesOf({ actor }: StoredStep): boolean {
    const script = this.#script;
    return (
      !script.isRehearsed ||
      statesOf(actor.snapshot).every(([path, value]) => isDeepStrictEqual(script.snapshot(path)?.value, value))
    );
  }

  #stateChecks(step: StoredStep, before: StoredStep | undefined): string[] {
    const earlier = new Map(before && statesOf(before.actor.snapshot));
    return statesOf(step.actor.snapshot)
      .filter(([path, value]) => !isDeepStrictEqual(earlier.get(path), value))
      .map(([path, value]) => `expect(${snapshotCode(path)}.value).toEqual(${sourceOf(value)});`);
  }

  /**
   * Checks the changed fields.
   * A field that the replay computes differently then gets its stored value, because later events may refer to it.
   */
  #checkContext(step: StoredStep, before: StoredStep | undefined): void {
    const stored = this.#contextOf(step);
    const earlier = this.#contextOf(before);
    const replayed = this.#script.isRehearsed ? this.#contextOf(this.#script.snapshot('')) : stored;
    const varying: Record<string, unknown> = {};
    for (const field of Object.keys({ ...stored, ...replayed })) {
      const name = decodeFieldName(field);
      const expected = withVaryingParts(stored[field], replayed[field]);
      const checks = () => valueChecks(fieldCode(`${snapshotCode('')}.context`, name), expected);
      if (expected !== stored[field]) {
        varying[field] = stored[field];
        if (!isNullish(replayed[field])) this.#lines.push(...checks());
        this.#warnings.add(
          `A replay computes another ${stringLiteral(name)}, as for a time, a random id or a hidden value. The test sets the stored one.`,
        );
      } else if (
        !isDeepStrictEqual(expected, earlier[field]) &&
        JSON.stringify(expected ?? null).length <= MAX_STEP_CHECK
      )
        this.#lines.push(...checks());
    }
    // Only a restore can link a field to an actor.
    if (JSON.stringify(varying).includes('"$":"instance"')) this.#restore(step);
    else if (Object.keys(varying).length > 0) this.#lines.push(this.#script.setContext(decodeWhole(varying) as object));
  }
}
