import { isPlainObject } from '@synod/protocol/internal/values';
import { pathTitle } from '@synod/statechart/internal';
import type { Expectation } from '../steps/test-case.ts';
import { asRecord } from '../values/as-record.ts';
import { matches } from '../values/equality.ts';
import { anything } from '../values/instance.ts';
import { without } from './recorded.ts';

/** Formats the part of a value at `path`, without secrets. */
export type ShowValue = (value: unknown, path: readonly string[]) => string;

export interface EffectDifference {
  /** The field or call that differs. */
  readonly topic: string;
  readonly detail: string;
  /** Whether the difference is the same change wherever it appears. */
  readonly isGlobal?: boolean;
  /** The field of the context, for a difference in its value. */
  readonly field?: string;
}

/** Lists the paths of the smallest parts in which two values differ. */
function differingPaths(was: unknown, is: unknown, path: readonly string[] = []): readonly (readonly string[])[] {
  if (matches(was, is)) return [];
  const areLists = Array.isArray(was) && Array.isArray(is) && was.length === is.length;
  if (!areLists && !(isPlainObject(was) && isPlainObject(is) && was !== anything && is !== anything)) return [path];
  const keys = Object.keys({ ...asRecord(was), ...asRecord(is) });
  return keys.flatMap((key) => differingPaths(asRecord(was)[key], asRecord(is)[key], [...path, key]));
}

type Call = readonly [name: string, data: unknown];

const callsOf = ({ actions = [], emitted = [], told = [], actors = [] }: Expectation): readonly Call[] => [
  ...actions.map(
    (each): Call => (typeof each === 'string' ? [`calls ${each}`, undefined] : [`calls ${each.type}`, each.params]),
  ),
  ...emitted.map((event): Call => [`emits ${event.type}`, event]),
  ...told.map(({ to, event }): Call => [`sends ${event.type} to ${pathTitle(to)}`, event]),
  ...actors.flatMap(({ path, input }): Call[] =>
    input === undefined ? [] : [[`gives input to ${pathTitle(path)}`, input]],
  ),
];

/** Finds an action that has moved past the assignment of a field. Other actions or fields are listed elsewhere. */
function orderDifference(was: Expectation, is: Expectation): readonly EffectDifference[] {
  const isSetByBoth = (field: string) => [was, is].every(({ context = {} }) => field in context);
  const [before = [], after = []] = [was, is].map(({ order = [] }) =>
    order.flatMap((each) =>
      typeof each === 'string' ? `calls ${each}` : each.sets.filter(isSetByBoth).map((field) => `sets ${field}`),
    ),
  );
  const callsIn = (list: readonly string[]) => list.filter((each) => each.startsWith('calls')).join();
  const [old, now] = [before, after].map((list) => list.join(', '));
  if (old === now || callsIn(before) !== callsIn(after)) return [];
  return [{ topic: 'order', detail: `now ${now}; before, it ${old}` }];
}

/** Follows one run in both versions. It reports a value or an actor only at the step where the versions part. */
export class EffectComparison {
  #was: Expectation = {};
  #is: Expectation = {};
  #differing: readonly string[] = [];
  readonly #show: ShowValue;
  readonly #isSharedField: (field: string) => boolean;

  constructor(show: ShowValue, isSharedField: (field: string) => boolean) {
    this.#show = show;
    this.#isSharedField = isSharedField;
  }

  step(was: Expectation, is: Expectation): readonly EffectDifference[] {
    const after = (
      before: Expectation,
      { context, actors = before.actors ?? [], tags = before.tags ?? [] }: Expectation,
    ) => ({
      context: { ...before.context, ...context },
      actors,
      tags,
    });
    this.#was = after(this.#was, was);
    this.#is = after(this.#is, is);
    const lasting = [...this.#context(is), ...this.#actors(), ...this.#tags()];
    const isSetByOne = (field: string) => field in (was.context ?? {}) !== field in (is.context ?? {});
    const fresh = lasting.filter(
      ({ topic, field }) => !this.#differing.includes(topic) || (field !== undefined && isSetByOne(field)),
    );
    this.#differing = lasting.map(({ topic }) => topic);
    const end = ({ status = 'active', output }: Expectation) => ({ status, output });
    return [
      ...fresh,
      ...this.#fields(was, (field) => `no longer sets the field ${field}`),
      ...this.#fields(is, (field) => `now sets the field ${field}, first to ${this.#show(is.context, [field])}`),
      ...this.#calls(callsOf(was), callsOf(is)),
      ...orderDifference(was, is),
      ...this.#values('ends with', end(was), end(is)),
    ];
  }

  #values(verb: string, was: unknown, is: unknown, topic = verb): readonly EffectDifference[] {
    return differingPaths(was, is).map((path) => ({
      topic: `${topic} ${path.map((key) => key.replace(/^\d+$/, '*'))}`,
      detail: `${`${verb} ${path.join('.')}`.trim()}: ${this.#show(was, path)} → ${this.#show(is, path)}`,
    }));
  }

  /** Whether only one version has a field. */
  #isOneSided(field: string): boolean {
    const isInBoth = [this.#was, this.#is].every(({ context = {} }) => field in context);
    return !isInBoth && !this.#isSharedField(field);
  }

  #context({ context: changed = {} }: Expectation): readonly EffectDifference[] {
    const { context: was = {} } = this.#was;
    const { context: is = {} } = this.#is;
    return Object.keys({ ...was, ...is })
      .filter((field) => !this.#isOneSided(field))
      .flatMap((field) =>
        this.#values(
          field in changed ? 'sets' : 'no longer changes',
          { [field]: was[field] },
          { [field]: is[field] },
          'context',
        ).map((each) => ({ ...each, field })),
      );
  }

  #fields({ context = {} }: Expectation, describe: (field: string) => string): readonly EffectDifference[] {
    return Object.keys(context)
      .filter((field) => this.#isOneSided(field))
      .map((field) => ({ topic: `field ${field}`, detail: describe(field), isGlobal: true }));
  }

  #actors(): readonly EffectDifference[] {
    const [was = [], is = []] = [this.#was, this.#is].map(({ actors = [] }) => actors.map(({ path }) => path));
    return [
      ...without(was, is).map((path) => `the actor "${path}" no longer runs afterwards`),
      ...without(is, was).map((path) => `the actor "${path}" now runs afterwards`),
    ].map((detail) => ({ topic: detail, detail }));
  }

  #tags(): readonly EffectDifference[] {
    const [was = [], is = []] = [this.#was, this.#is].map(({ tags }) => tags);
    return [
      ...without(was, is).map((tag) => `no longer has the tag ${tag} afterwards`),
      ...without(is, was).map((tag) => `now has the tag ${tag} afterwards`),
    ].map((detail) => ({ topic: detail, detail }));
  }

  #calls(was: readonly Call[], is: readonly Call[]): readonly EffectDifference[] {
    const [before = [], after = []] = [was, is].map((calls) => calls.map(([name]) => name));
    const kept = was.filter(([name]) => after.includes(name));
    const keptNow = is.filter(([name]) => before.includes(name));
    const [order, orderNow] = [kept, keptNow].map((calls) => calls.map(([name]) => name).join(', '));
    const details = [
      ...without(before, after).map((name) => `no longer ${name}`),
      ...without(after, before).map((name) => `now ${name}`),
      ...(order === orderNow ? [] : [`now ${orderNow}; before, it ${order}`]),
    ];
    const data = order === orderNow ? kept : [];
    return [
      ...details.map((detail) => ({ topic: detail, detail })),
      ...data.flatMap(([name, value], at) => this.#values(`${name} with`, value, keptNow[at]?.[1])),
    ];
  }
}
