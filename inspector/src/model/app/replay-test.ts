import type { TraceRecord } from '@synod/protocol';
import { describeState } from '@synod/protocol/internal/trace';
import { SourceCode, sourceOf, stringLiteral } from '@synod/protocol/internal/values';
import { type ActorStep, stepOfEvent, type TimerStep } from '@synod/statechart/internal';
import { ExpectedValues } from './expected-values.ts';
import { fieldCode } from './generated-values.ts';
import { changesInPlace, withUnchangedCheck } from './replay-context.ts';
import { drawsIn, effectChecks, outerWarnings, outputChecks } from './replay-effects.ts';
import { testFileOf } from './replay-file.ts';
import { guardsInStep, guardsOnSecrets } from './replay-guards.ts';
import { withMailboxOrder } from './replay-order.ts';
import { ReplayReferences } from './replay-references.ts';
import { type ActorRecord, type ReplayedActor, recordsOfActorTree } from './replay-steps.ts';
import { EVENTS_FILTERED } from './run.ts';
import { TestValues } from './value-code.ts';
import { decodeFieldName, encodeFieldName } from './values.ts';

export interface ReplayTest {
  readonly code: string;
  /** The file name, to be saved beside the machine's module. */
  readonly file: string;
  /** What the trace lacks for an exact replay. The code repeats these in a comment. */
  readonly warnings: readonly string[];
}

const GAPS = [EVENTS_FILTERED, 'TRACE_SKIPPED', 'RECORD_TOO_LARGE'];

const call = (name: string, ...args: unknown[]): string => sourceOf(new SourceCode(name, args));

/** Writes a Vitest test that replays one run of an app up to the `receive` or `drop` record at `index`. */
export function replayTest(records: readonly TraceRecord[], index: number): ReplayTest {
  const tree = withMailboxOrder(recordsOfActorTree(records, index), records);
  const first = tree[0];
  const selected = tree.find((each) => each.index === index);
  if (!first || !selected) {
    const warning = "The trace no longer has this actor's start. Reload the app and repeat the steps.";
    return { code: `// ${warning}\n`, file: 'replay.test.ts', warnings: [warning] };
  }
  const hasGaps = records
    .slice(first.index, index)
    .some((record) => record.type === 'note' && GAPS.includes(record.code ?? ''));
  return new TestWriter(tree, first.actor, selected).write(hasGaps);
}

class TestWriter {
  readonly #values = new TestValues();
  readonly #root: ReplayedActor;
  readonly #selected: ActorRecord;
  readonly #actors: readonly ReplayedActor[];
  /** The index of the first stimulus that is not replayed. */
  readonly #end: number;
  readonly #tree: readonly ActorRecord[];
  readonly #references: ReplayReferences;
  readonly #needs = { emptyActor: false, secondReplay: false, reload: false, effects: false };

  constructor(tree: readonly ActorRecord[], root: ReplayedActor, selected: ActorRecord) {
    this.#tree = tree;
    this.#root = root;
    this.#selected = selected;
    this.#actors = [...new Set(tree.map(({ actor }) => actor))];
    this.#references = new ReplayReferences(tree, this.#actors, this.#values.given);
    this.#end =
      tree.find(({ index, isStimulus }) => isStimulus && index > selected.index)?.index ?? Number.POSITIVE_INFINITY;
  }

  write(hasGaps: boolean): ReplayTest {
    const { warnings } = this.#values;
    const { exported, resumed, startedWith, protocol, timeZone } = this.#root.spawn;
    const module =
      exported?.file
        .split('/')
        .at(-1)
        ?.replace(/\.[jt]sx?$/, '') ?? 'machine';
    if (!exported?.name) warnings.add(`Export the machine ${stringLiteral(protocol)}, and correct its import here.`);
    if (hasGaps) warnings.add('The trace lacks some events, which were filtered or skipped.');
    for (const provided of exported?.provided ?? [])
      if (!/^(guards|delays)\./.test(provided))
        warnings.add(`The app provides ${stringLiteral(provided)}. Provide it here too.`);
    const start = resumed ? { snapshot: this.#snapshot(this.#root) } : this.#input({ input: startedWith }, 0);
    for (const warning of outerWarnings(this.#tree.filter(({ index }) => index < this.#end))) warnings.add(warning);
    const firstStep = this.#tree.findIndex(({ isStimulus }) => isStimulus);
    const draws = drawsIn(firstStep < 0 ? this.#tree : this.#tree.slice(0, firstStep), this.#values);
    const given = { ...(resumed || startedWith !== undefined ? (start as object) : {}), ...(draws && { draws }) };
    const options = Object.keys(given).length > 0 ? [given] : [];
    const steps = this.#steps();
    const code = testFileOf({
      ...this.#expectations(),
      module,
      name: exported?.name,
      warnings,
      timeZone,
      replay: (machine) => [`const run = ${call('replayMachine', new SourceCode(machine), ...options)};`, ...steps],
      actor: this.#references.actorCode(this.#selected.actor, this.#end),
      effects: this.#needs.effects
        ? call('run.effects', ...this.#references.name(this.#selected.actor, this.#end))
        : undefined,
      needs: this.#needs,
    });
    return { code, file: `${module}.replay.test.ts`, warnings: [...warnings] };
  }

  /** `receiver` is the actor whose objects the value may hold. */
  #input(value: unknown, index: number, receiver?: ReplayedActor): unknown {
    return this.#values.input(
      value,
      (id) => {
        const actor = this.#actors.findLast((each) => each.spawn.identity?.id === id && each.index < index);
        return actor ? new SourceCode('run.actor', this.#references.name(actor, index)) : this.#emptyActor();
      },
      (part) => {
        if (typeof part !== 'object') return this.#references.placeOf(part, index);
        const place = receiver && part !== value ? this.#references.objectOf(part, receiver, index) : undefined;
        if (place)
          this.#values.warnings.add(
            'The test passes the first equal object of the context in an event. If the app sent a copy, a comparison by identity may fail.',
          );
        return place;
      },
    );
  }

  #emptyActor(): SourceCode {
    this.#needs.emptyActor = true;
    return new SourceCode('createEmptyActor()');
  }

  /** Returns the persisted snapshot of an actor that did not start in its initial state. */
  #snapshot(actor: ReplayedActor): unknown {
    const { state, context, history = {} } = actor.spawn;
    if (!actor.isMachine) return this.#input({ status: state, ...Object(context) }, 0);
    const children = this.#actors.flatMap((child) => {
      const { identity, resumed } = child.spawn;
      if (child.parent !== actor || !resumed || !identity) return [];
      const { id, name, ...source } = identity;
      if (source.src === undefined) {
        this.#values.warnings.add(
          `The actor ${stringLiteral(name)} cannot be restored. Reload the app and repeat the steps.`,
        );
        return [];
      }
      return [[id, { ...source, snapshot: this.#snapshot(child) }] as const];
    });
    const reference = (id: string) =>
      children.some(([child]) => child === id) ? { xstate$$type: 1, id } : this.#emptyActor();
    return {
      status: 'active',
      value: state,
      context: this.#values.input(context, reference),
      historyValue: Object.fromEntries(Object.entries(history).map(([key, ids]) => [key, ids.map((id) => ({ id }))])),
      children: Object.fromEntries(children),
    };
  }

  #steps(): readonly string[] {
    const groups: [ActorRecord, ...ActorRecord[]][] = [];
    for (const each of this.#tree) {
      if (each.index >= this.#end) break;
      if (each.isStimulus) groups.push([each]);
      else groups.at(-1)?.push(each);
    }
    const provided = this.#root.spawn.exported?.provided ?? [];
    const owners = this.#actors
      .filter(({ isMachine }) => isMachine)
      .map((actor) => {
        const hidden = guardsOnSecrets(groups, actor, this.#values.warnings).map((name) => `guards.${name}`);
        return { actor, fixed: actor === this.#root ? [...provided, ...hidden] : hidden };
      });
    return groups.flatMap((group) => {
      const [stimulus, ...effects] = group;
      const settings = owners.flatMap(({ actor, fixed }) => {
        const results = guardsInStep(effects, actor)
          .filter(({ condition }) => fixed.includes(`guards.${condition}`))
          .map(({ condition, outcome }) => [condition, outcome]);
        if (results.length === 0) return [];
        return `${call('run.setGuards', Object.fromEntries(results), ...this.#references.name(actor, stimulus.index))};`;
      });
      const code = stimulus.record.type === 'stop' ? 'run.actor().stop()' : call('run.take', this.#step(stimulus));
      const threw = effects.some(({ record, actor }) => record.type === 'crash' && actor.isMachine);
      const ahead = group.flatMap((each) => this.#ahead(each, stimulus.index));
      const draws = drawsIn(group, this.#values);
      const drawn = draws ? [`${call('run.setDraws', draws)};`] : [];
      const lines = [...settings, ...ahead, ...drawn, threw ? `run.withActions(() => ${code});` : `${code};`];
      const mutations = owners.flatMap(({ actor }) => {
        const fields = changesInPlace(group, actor, this.#values);
        const end = (effects.at(-1) ?? stimulus).index;
        return fields ? `${call('run.setContext', fields, ...this.#references.name(actor, end))};` : [];
      });
      if (group !== groups.at(-1)) return [...lines, ...mutations];
      const { actor } = this.#selected;
      const codes = [stimulus.index, this.#end].map((index) => this.#references.actorCode(actor, index));
      return withUnchangedCheck(lines, group, this.#tree, { actor, codes });
    });
  }

  /** Queues an external event that arrived during the step at `index`. */
  #ahead({ record, actor, aheadOf, isStimulus }: ActorRecord, index: number): readonly string[] {
    if (aheadOf === undefined) return [];
    const event = eventOf(record);
    if (!isStimulus)
      return [
        `${call('run.sendAheadOf', aheadOf, this.#input(event, index, actor), ...this.#references.name(actor, index))};`,
      ];
    this.#values.warnings.add(
      `The app handled ${stringLiteral(event.type)} ahead of ${stringLiteral(aheadOf)}. The test cannot keep that order, so it may fail.`,
    );
    return [];
  }

  #step({ record, actor, index }: ActorRecord): ActorStep | TimerStep {
    const [name] = this.#references.name(actor, index);
    if (record.type === 'timer.fired') return { fire: record.id.replace(/#\d+$/, ''), ...(name && { of: name }) };
    const send = this.#input(eventOf(record), index, actor) as ReturnType<typeof eventOf>;
    return name === undefined ? { send } : stepOfEvent(send, name);
  }

  /** Checks the actor's state, and the fields of its context that the event changed or its guards read. */
  #expectations(): { readonly title: string; readonly checks: readonly string[] } {
    const { actor, record: selected, index: start } = this.#selected;
    const { type } = eventOf(selected);
    if (selected.type === 'drop')
      return {
        title: `${actor.name} has stopped before ${type}`,
        checks: ["expect(snapshot.status).not.toBe('active');"],
      };
    let { state } = actor.spawn;
    let context: Readonly<Record<string, unknown>> = Object(actor.spawn.context);
    const fields = new Set<string>();
    const mutated = new Set<string>();
    for (const { record, index } of this.#tree.filter((each) => each.actor === actor)) {
      if (record.type === 'receive' && index >= this.#end) break;
      if (record.type === 'crash')
        return {
          title: `${actor.name} fails at ${type}`,
          checks: ["expect(snapshot.status).toBe('error');"],
        };
      if (record.type !== 'transition') continue;
      [state, context] = [record.state, { ...context, ...record.changed }];
      for (const field of Object.keys(record.changed)) mutated.delete(decodeFieldName(field));
      for (const name of record.inPlace ?? []) mutated.add(name);
      if (index < start) continue;
      for (const field of Object.keys(record.changed)) fields.add(field);
      for (const { path } of record.guards?.flatMap(({ reads = [] }) => reads) ?? [])
        if (path[0] === 'context')
          for (const field of path[1] === undefined ? Object.keys(context) : [encodeFieldName(path[1])])
            fields.add(field);
    }
    // A replay runs neither custom actions nor the rest of the app, which may have made such a change.
    for (const name of mutated)
      if (fields.delete(encodeFieldName(name)))
        this.#values.warnings.add(`The field ${stringLiteral(name)} was changed in place, so it is not compared.`);
    const checks = [`expect(snapshot.${actor.isMachine ? 'value' : 'status'}).toEqual(${sourceOf(state)});`];
    checks.push(...this.#contextChecks(actor, context, fields));
    const where = describeState(state);
    return { title: where ? `after ${type}, ${actor.name} is in ${where}` : `${actor.name} after ${type}`, checks };
  }

  #contextChecks(actor: ReplayedActor, context: object, fields: ReadonlySet<string>): readonly string[] {
    const { isMachine, spawn } = actor;
    const entries = Object.entries(context);
    // An app that records no draws has a release that also hides empty values, and records no kinds.
    const hasKinds = this.#root.spawn.draws !== undefined && !spawn.serialized;
    const values = new ExpectedValues({
      nonTextFields: hasKinds ? new Set(this.#tree.flatMap(({ record }) => record.hidden ?? [])) : undefined,
      given: this.#values.given,
      canReload: this.#root.spawn.exported?.name !== undefined,
      initial: this.#actors.filter((each) => each.isMachine).map((each) => each.spawn.context),
      unchecked: isMachine ? Object.fromEntries(entries.filter(([field]) => !fields.has(field))) : {},
    });
    const subject = isMachine ? 'snapshot.context' : 'snapshot';
    const expected = entries
      .filter(([field]) => fields.has(field))
      .map(([field, value]) => {
        const name = decodeFieldName(field);
        return [name, values.of(value, fieldCode(subject, name), name)] as const;
      });
    // An app that records no draws has a release without `run.effects`.
    this.#needs.effects = isMachine && this.#root.spawn.draws !== undefined;
    const start = this.#tree.findLast(({ index, isStimulus }) => isStimulus && index < this.#end)?.index ?? 0;
    const effects = this.#needs.effects ? effectChecks(this.#tree, actor, [start, this.#end], values) : [];
    const output = outputChecks(this.#tree, actor, this.#end, values);
    this.#needs.secondReplay = values.needsSecondReplay;
    this.#needs.reload = values.needsReload;
    // `serialize` may have dropped fields.
    if (spawn.serialized)
      return [`expect(${subject}).toMatchObject(${sourceOf(Object.fromEntries(expected), 0, 30)});`, ...effects];
    const checks = expected.map(
      ([name, value]) => `expect(${fieldCode(subject, name)}).toEqual(${sourceOf(value, 0, 30)});`,
    );
    checks.push(...output, ...effects, ...values.extraChecks);
    const names = sourceOf(Object.keys(context).map(decodeFieldName).sort());
    return isMachine ? [...checks, `expect(Object.keys(${subject}).sort()).toEqual(${names});`] : checks;
  }
}

/** In earlier traces, a lost event has only its type. */
const eventOf = (record: TraceRecord): { readonly type: string; readonly data?: unknown } =>
  record.type === 'receive'
    ? record.event
    : record.type === 'drop'
      ? (record.event ?? { type: record.message ?? '' })
      : record;
