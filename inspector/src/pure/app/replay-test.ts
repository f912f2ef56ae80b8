import type { TraceRecord } from '@synod/protocol';
import { describeState } from '@synod/protocol/internal';
import { guardsInStep, guardsOnSecrets } from './replay-guards.ts';
import { type ActorRecord, type ReplayedActor, recordsOfActorTree } from './replay-steps.ts';
import { EVENTS_FILTERED } from './run.ts';
import { isIdentifier, objectCode, plainCode, stringCode, ValueCode } from './value-code.ts';
import { decodeFieldName, encodeFieldName } from './values.ts';

export interface ReplayTest {
  readonly code: string;
  /** The file name, to be saved beside the machine's module. */
  readonly file: string;
  /** What the trace lacks for an exact replay. The code repeats these in a comment. */
  readonly warnings: readonly string[];
}

const GAPS = [EVENTS_FILTERED, 'TRACE_SKIPPED', 'RECORD_TOO_LARGE'];
/** Names that the machine's import cannot have in the test. */
const RESERVED = ['default', 'run', 'snapshot', 'test', 'expect', 'replayMachine', 'createEmptyActor'];

/** Writes a Vitest test that replays one run of an app up to the `receive` or `drop` record at `index`. */
export function replayTest(records: readonly TraceRecord[], index: number): ReplayTest {
  const tree = recordsOfActorTree(records, index);
  const [first, selected] = [tree[0], tree.find((each) => each.index === index)];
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
  readonly #values = new ValueCode();
  readonly #root: ReplayedActor;
  readonly #selected: ActorRecord;
  readonly #actors: readonly ReplayedActor[];
  /** The index of the first stimulus that is not replayed. */
  readonly #end: number;
  readonly #tree: readonly ActorRecord[];
  #needsEmptyActor = false;

  constructor(tree: readonly ActorRecord[], root: ReplayedActor, selected: ActorRecord) {
    this.#tree = tree;
    this.#root = root;
    this.#selected = selected;
    this.#actors = [...new Set(tree.map(({ actor }) => actor))];
    this.#end =
      tree.find(({ index, isStimulus }) => isStimulus && index > selected.index)?.index ?? Number.POSITIVE_INFINITY;
  }

  write(hasGaps: boolean): ReplayTest {
    const { warnings } = this.#values;
    const { exported, resumed, startedWith, protocol } = this.#root.spawn;
    const module =
      exported?.file
        .split('/')
        .at(-1)
        ?.replace(/\.[jt]sx?$/, '') ?? 'machine';
    const name = exported?.name && isIdentifier(exported.name) ? exported.name : 'machine';
    const local = RESERVED.includes(name) ? 'machine' : name;
    if (!exported?.name) warnings.add(`Export the machine ${stringCode(protocol)}, and correct its import here.`);
    if (hasGaps) warnings.add('The trace lacks some events, which were filtered or skipped.');
    for (const provided of exported?.provided ?? [])
      if (!provided.startsWith('guards.'))
        warnings.add(`The app provides ${stringCode(provided)}. Provide it here too.`);
    let options = '';
    if (resumed) options = `, ${objectCode([['snapshot', this.#snapshot(this.#root)]])}`;
    else if (startedWith !== undefined) options = `, ${this.#input({ input: startedWith }, 0)}`;
    const steps = this.#steps();
    const { title, checks } = this.#expectations();
    const body = [`const run = replayMachine(${local}${options});`, ...steps, '', ...checks];
    const lines = [
      ...[...warnings].map((warning) => `// ${warning}`),
      "import { replayMachine } from '@synod/inspector/replay';",
      "import { expect, test } from 'vitest';",
      ...(this.#needsEmptyActor ? ["import { createEmptyActor } from 'xstate';"] : []),
      `import { ${name === local ? name : `${name} as ${local}`} } from ${stringCode(`./${module}`)};`,
      '',
      `test(${stringCode(title)}, () => {`,
      body.join('\n').replace(/^(?=.)/gm, '  '),
      '});\n',
    ];
    return { code: lines.join('\n'), file: `${module}.replay.test.ts`, warnings: [...warnings] };
  }

  /** The argument that names an actor at the record `index`. Empty for the root. */
  #name(actor: ReplayedActor, index: number): string {
    if (actor === this.#root) return '';
    const namesakes = this.#actors.filter((each) => each.name === actor.name && each.index < index);
    const isPlain = namesakes.at(-1) === actor && !actor.name.includes('#');
    return stringCode(isPlain ? actor.name : `${actor.name}#${namesakes.indexOf(actor) + 1}`);
  }

  #input(value: unknown, index: number): string {
    return this.#values.input(value, (id) => {
      const actor = this.#actors.findLast((each) => each.spawn.identity?.id === id && each.index < index);
      return actor ? `run.actor(${this.#name(actor, index)})` : this.#emptyActor();
    });
  }

  #emptyActor(): string {
    this.#needsEmptyActor = true;
    return 'createEmptyActor()';
  }

  /** Writes the persisted snapshot of an actor that did not start in its initial state. */
  #snapshot(actor: ReplayedActor): string {
    const { state, context, history = {} } = actor.spawn;
    if (!actor.isMachine) return this.#input({ status: state, ...Object(context) }, 0);
    const children = this.#actors.flatMap((child) => {
      const { identity, resumed } = child.spawn;
      if (child.parent !== actor || !resumed || !identity) return [];
      const { id, name, ...source } = identity;
      if (source.src === undefined) {
        this.#values.warnings.add(
          `The actor ${stringCode(name)} cannot be restored. Reload the app and repeat the steps.`,
        );
        return [];
      }
      const fields = Object.entries(source).map(([key, text]) => [key, stringCode(text)] as const);
      return [[id, objectCode([...fields, ['snapshot', this.#snapshot(child)]])] as const];
    });
    const reference = (id: string) =>
      children.some(([child]) => child === id) ? plainCode({ xstate$$type: 1, id }) : this.#emptyActor();
    return objectCode([
      ['status', "'active'"],
      ['value', plainCode(state)],
      ['context', this.#values.input(context, reference)],
      [
        'historyValue',
        objectCode(Object.entries(history).map(([key, ids]) => [key, plainCode(ids.map((id) => ({ id })))])),
      ],
      ['children', objectCode(children)],
    ]);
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
    return groups.flatMap(([stimulus, ...effects]) => {
      const settings = owners.flatMap(({ actor, fixed }) => {
        const results = guardsInStep(effects, actor)
          .filter(({ condition }) => fixed.includes(`guards.${condition}`))
          .map(({ condition, outcome }) => [condition, outcome]);
        if (results.length === 0) return [];
        const name = this.#name(actor, stimulus.index);
        return `run.setGuards(${plainCode(Object.fromEntries(results))}${name && `, ${name}`});`;
      });
      const call = this.#call(stimulus);
      const threw = effects.some(({ record, actor }) => record.type === 'crash' && actor.isMachine);
      return [...settings, threw ? `run.withActions(() => ${call});` : `${call};`];
    });
  }

  #call({ record, actor, index }: ActorRecord): string {
    const name = this.#name(actor, index);
    const last = name && `, ${name}`;
    if (record.type === 'timer.fired') return `run.fire(${stringCode(record.id.replace(/#\d+$/, ''))}${last})`;
    if (record.type === 'stop') return 'run.actor().stop()';
    const event = eventOf(record);
    const method = /^xstate\.promise\.(resolve|reject)$/.exec(event.type)?.[1];
    return method && name
      ? `run.${method}(${name}, ${this.#input(event.data, index)})`
      : `run.send(${this.#input(event, index)}${last})`;
  }

  /** Checks the actor's state, and the fields of its context that the event changed or its guards read. */
  #expectations(): { readonly title: string; readonly checks: readonly string[] } {
    const { actor, record: selected, index: start } = this.#selected;
    const { type } = eventOf(selected);
    const checks = [`const snapshot = run.actor(${this.#name(actor, this.#end)}).getSnapshot();`];
    if (selected.type === 'drop')
      return {
        title: `${actor.name} has stopped before ${type}`,
        checks: [...checks, "expect(snapshot.status).not.toBe('active');"],
      };
    let { state } = actor.spawn;
    let context: Readonly<Record<string, unknown>> = Object(actor.spawn.context);
    const fields = new Set<string>();
    for (const { record, index } of this.#tree.filter((each) => each.actor === actor)) {
      if (record.type === 'receive' && index >= this.#end) break;
      if (record.type === 'crash')
        return {
          title: `${actor.name} fails at ${type}`,
          checks: [...checks, "expect(snapshot.status).toBe('error');"],
        };
      if (record.type !== 'transition') continue;
      [state, context] = [record.state, { ...context, ...record.changed }];
      if (index < start) continue;
      for (const field of Object.keys(record.changed)) fields.add(field);
      for (const { path } of record.guards?.flatMap(({ reads = [] }) => reads) ?? [])
        if (path[0] === 'context') fields.add(encodeFieldName(path[1] ?? ''));
    }
    checks.push(`expect(snapshot.${actor.isMachine ? 'value' : 'status'}).toEqual(${plainCode(state)});`);
    checks.push(...this.#contextChecks(actor, context, fields));
    return { title: `after ${type}, ${actor.name} is in ${describeState(state)}`, checks };
  }

  #contextChecks({ isMachine, spawn }: ReplayedActor, context: object, fields: ReadonlySet<string>): readonly string[] {
    const { expected } = this.#values;
    const checked = Object.entries(context).filter(([field]) => fields.has(field));
    const subject = isMachine ? 'snapshot.context' : 'snapshot';
    // `serialize` may have dropped fields.
    if (spawn.serialized) return [`expect(${subject}).toMatchObject(${expected(Object.fromEntries(checked))});`];
    const checks = checked.map(([field, value]) => {
      const name = decodeFieldName(field);
      return `expect(${subject}${isIdentifier(name) ? `.${name}` : `[${stringCode(name)}]`}).toEqual(${expected(value)});`;
    });
    const names = plainCode(Object.keys(context).map(decodeFieldName).sort());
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
