import { canonical, sourceOf, stringLiteral } from '@synod/protocol/internal/values';
import { displayValueOnOneLine } from '../values/literal.ts';
import { ChartChanges } from './chart-changes.ts';
import { braced, commented, inComment, keyOf } from './code.ts';
import type { MachineVersion } from './read-machine.ts';
import { ANY, fieldOf, fits, isSameType, type StoredType, servesOldCode } from './stored-type.ts';
import { asking, type Question, TODO, ValueChanges } from './value-changes.ts';

/** Where the module has the types of one machine, in the old and in the new version. */
export interface TypeNames {
  readonly old: string;
  readonly next: string;
  /** Whether the module is JavaScript, whose types are in comments. */
  readonly isJavaScript: boolean;
}

const entriesOf = (type: StoredType | undefined) => (type?.kind === 'fields' ? [...type.fields] : []);

const within = (names: TypeNames, old: string, next = old): TypeNames => ({
  ...names,
  old: `${names.old}[${stringLiteral(old)}]`,
  next: `${names.next}[${stringLiteral(next)}]`,
});

/** Whether two versions have the same shape. */
export function isSameShape(a: MachineVersion, b: MachineVersion): boolean {
  const chartOf = ({ states, events, keys, delayed }: MachineVersion) => canonical({ states, events, keys, delayed });
  const isKept = ([src, child]: [string, MachineVersion]) =>
    b.children.has(src) && isSameShape(child, b.children.get(src) as MachineVersion);
  return (
    chartOf(a) === chartOf(b) &&
    a.children.size === b.children.size &&
    [...a.children].every(isKept) &&
    isSameType(a.types, b.types)
  );
}

/** What a change of one machine and of its children means for stored snapshots. */
export class MachineChanges {
  readonly questions: Question[] = [];
  /** What the app's owner should know, but need not answer. */
  readonly notes: string[] = [];
  /** The fields of the migration, as code. */
  readonly migration: string[] = [];
  /** The values that stored contexts get for their new fields, by their paths. */
  readonly constants: ReadonlyMap<string, unknown>;
  /** The new top-level fields about which it asks nothing. */
  readonly unasked: readonly string[];
  /** Describes the `constants`, also for its children. */
  readonly filled: string[] = [];
  /** By the new `src`. */
  readonly children = new Map<string, MachineChanges>();
  /** Whether the earlier code must not run what this version stores. */
  raisesVersion: boolean;
  gainsWork: boolean;
  readonly #old: MachineVersion;
  readonly #next: MachineVersion;
  readonly #names: TypeNames;
  /** Such as ` of the child 'payment'`. It is empty for the root. */
  readonly #owner: string;

  /** `earlier` has the versions before `old`. */
  constructor(
    old: MachineVersion,
    next: MachineVersion,
    earlier: readonly MachineVersion[],
    names: TypeNames,
    child = '',
  ) {
    this.#old = old;
    this.#next = next;
    this.#names = names;
    this.#owner = child && ` of ${child}`;
    const chart = new ChartChanges(old, next, child && `in ${child}, `);
    this.questions.push(...chart.questions);
    this.raisesVersion = chart.hasGained;
    this.gainsWork = chart.gainsWork;
    const context = this.#compareContexts(earlier);
    this.constants = context.constants;
    this.unasked = context.unasked;
    for (const [path, value] of context.constants)
      this.filled.push(
        `Stored contexts${this.#owner} get ${stringLiteral(path)}: ${displayValueOnOneLine(value)}, in every state.`,
      );
    const events = this.#compareEvents();
    const actors = this.#compareActors(chart, earlier);
    const maps = Object.entries({ ...chart.entries, events, actors }).filter(([, entries]) => entries.length > 0);
    this.migration.push(...maps.map(([name, entries]) => `${name}: ${braced(entries)}`));
    if (context.draft && context.onlyAdds && maps.length === 0 && !child)
      this.migration.push(
        commented(
          'Old instances go on reading migrated entities, without these fields. Delete this if they must not ignore one.',
          `adds: ${sourceOf(context.added)}`,
        ),
      );
    if (context.draft) this.migration.push(this.#functionOf('context', context, within(names, 'context')));
    this.raisesVersion ||= this.migration.length > 0;
  }

  #typesOf(...path: readonly string[]): [old: StoredType, next: StoredType] {
    const at = ({ types }: MachineVersion) => path.reduce<StoredType | undefined>(fieldOf, types) ?? ANY;
    return [at(this.#old), at(this.#next)];
  }

  #compareContexts(earlier: readonly MachineVersion[]): ValueChanges {
    const [old, next] = this.#typesOf('context');
    const returning = entriesOf(next)
      .map(([name]) => name)
      .filter((name) => !fieldOf(old, name) && earlier.some(({ types }) => fieldOf(fieldOf(types, 'context'), name)));
    const changes = new ValueChanges(old, next, `the context${this.#owner}`, this.#next.initial, {
      returning,
      recent: this.#old.added ?? [],
    });
    this.questions.push(...changes.questions);
    this.raisesVersion ||= !servesOldCode(old, next);
    return changes;
  }

  /** A snapshot stores the events that wait for their delay. Messages between entities store any event or input. */
  #compareEvents(): string[] {
    const { delayed, events: handled } = this.#old;
    const entries: string[] = [];
    const changed: string[] = [];
    for (const type of new Set([...handled, ...entriesOf(fieldOf(this.#old.types, 'events')).map(([name]) => name)])) {
      const [old, next] = this.#typesOf('events', type);
      const isDelayed = delayed.includes(type) || delayed.includes('*');
      this.raisesVersion ||= !fits(next, old) || !fits(old, next);
      if (isDelayed && handled.includes(type) && !this.#next.events.includes(type)) {
        const text = `The delayed event ${stringLiteral(type)}${this.#owner} has lost its transition. Return the event that replaces it, or the old one to drop it.`;
        const question: Question = { kind: 'event', text, proposal: '(old) => old' };
        this.questions.push(question);
        entries.push(asking(question, `${keyOf(type)}: ${TODO}`));
      } else if (isDelayed && !fits(old, next)) {
        const changes = new ValueChanges(old, next, `the delayed event ${stringLiteral(type)}${this.#owner}`);
        const { old: from, next: to, ...rest } = within(within(this.#names, 'events'), type);
        this.questions.push(...changes.questions);
        entries.push(
          this.#functionOf(keyOf(type), changes, {
            ...rest,
            old: `${from} & { type: string }`,
            next: `${to} & { type: string }`,
          }),
        );
      } else if (!fits(old, next)) changed.push(`the event ${stringLiteral(type)}`);
    }
    if (!this.#owner && !fits(...this.#typesOf('input'))) changed.push('the input');
    this.raisesVersion ||= changed.length > 0;
    if (changed.length > 0 && !this.#owner)
      this.notes.push(
        `The type of ${changed.join(', ')} has changed. If entities or SQL send that as a message, convert it in "events" or "input" of the migration.`,
      );
    return entries;
  }

  /** Returns the entries of `actors`, and adds those of `ids` to `chart`. */
  #compareActors(chart: ChartChanges, earlier: readonly MachineVersion[]): string[] {
    const invoked = Object.values(this.#old.states).flatMap(({ invoke = {} }) => Object.values(invoke));
    const [old, next] = this.#typesOf('actors');
    return entriesOf(old).flatMap(([src]) => {
      const ownSrc = fieldOf(next, src) ? src : (chart.sources.get(src) ?? src);
      const names = within(within(this.#names, 'actors'), src, ownSrc);
      const isInvoked = invoked.includes(src) || src.startsWith('xstate.');
      if (!fieldOf(next, ownSrc) && !isInvoked) {
        const text = `The actor ${stringLiteral(src)}${this.#owner} has gone. If the machine has spawned it, give its new name; otherwise delete this entry.`;
        const question: Question = { kind: 'invoke', text };
        this.questions.push(question);
        chart.entries.ids.push(asking(question, `${keyOf(src)}: ${TODO}`));
      }
      const from = this.#old.children.get(src);
      const to = this.#next.children.get(ownSrc);
      const fields =
        from && to
          ? this.#compareChild(from, to, src, ownSrc, names, earlier)
          : from || to
            ? []
            : this.#compareInput(src, ownSrc, names);
      return fields.length > 0 ? `${keyOf(src)}: ${braced(fields)}` : [];
    });
  }

  #compareChild(
    old: MachineVersion,
    next: MachineVersion,
    src: string,
    ownSrc: string,
    names: TypeNames,
    earlier: readonly MachineVersion[],
  ) {
    const former = earlier.flatMap(({ children }) => children.get(src) ?? []);
    const changes = new MachineChanges(old, next, former, names, `the child ${stringLiteral(ownSrc)}${this.#owner}`);
    this.children.set(ownSrc, changes);
    this.questions.push(...changes.questions);
    this.filled.push(...changes.filled);
    this.raisesVersion ||= changes.raisesVersion;
    this.gainsWork ||= changes.gainsWork;
    return changes.migration;
  }

  /** A promise or callback that was running starts again with its stored input. */
  #compareInput(src: string, ownSrc: string, names: TypeNames): string[] {
    const old = this.#typesOf('actors', src, 'input')[0];
    const next = this.#typesOf('actors', ownSrc, 'input')[1];
    const changes = new ValueChanges(
      old,
      next,
      `the input of the running actor ${stringLiteral(ownSrc)}${this.#owner}`,
    );
    this.questions.push(...changes.questions);
    return changes.draft ? [this.#functionOf('input', changes, within(names, 'input'))] : [];
  }

  #functionOf(name: string, { draft }: ValueChanges, { old, next, isJavaScript }: TypeNames): string {
    const [from, to] = [old, next].map((type) => type.replace(/^Types(V\d+)\['context'\]$/, 'Context$1'));
    return isJavaScript
      ? `/** @type {(old: ${inComment(`${from}) => ${to}`)}} */\n${name}: (${draft?.parameter}) => ${draft?.result}`
      : `${name}: (${draft?.parameter}: ${from}): ${to} => ${draft?.result}`;
  }
}
