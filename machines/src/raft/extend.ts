import { assert } from '@synod/protocol';
import type { RaftEvent } from './events.ts';
import type { act, delays, guard } from './rules.ts';

// How extensions add to the chart of figure 2.
// The result is an ordinary XState configuration, so extensions cost nothing in a step.
// Extensions use each other's rules, so none can be left out. Settings switch their features on and off.

type OneOrMore<T> = T | readonly T[];
type Role = 'follower' | 'preCandidate' | 'candidate' | 'leader';
type Delay = keyof typeof delays;

interface Transition<Guard, Action> {
  readonly guard?: Guard;
  readonly target?: Role | `.${Role}` | '.idle';
  readonly reenter?: true;
  readonly actions?: OneOrMore<Action>;
  readonly description?: string;
  readonly meta?: { readonly usual: true };
}

/** A part of a chart, in XState's notation. */
export interface ChartFragment<Guard = string, Action = string> {
  readonly description?: string;
  readonly entry?: OneOrMore<Action>;
  readonly exit?: OneOrMore<Action>;
  readonly always?: OneOrMore<Transition<Guard, Action>>;
  readonly after?: { readonly [Name in Delay]?: OneOrMore<Transition<Guard, Action>> };
  readonly on?: { readonly [Type in RaftEvent['type']]?: OneOrMore<Transition<Guard, Action>> };
  readonly states?: { readonly [Name in Role]?: ChartFragment<Guard, Action> };
}

/** An action to insert into existing transitions of figure 2 or of other extensions. */
interface Insertion<Action> {
  readonly action: Action;
  /** The events or delays of these transitions. */
  readonly on: readonly (RaftEvent['type'] | Delay)[];
  /** The action runs directly before each of these actions. */
  readonly before?: readonly Action[];
  /** The action runs directly after each of these actions. */
  readonly after?: readonly Action[];
}

/** A feature that figure 2 does not have. `Guard` and `Action` are the names that it may use. */
export interface RaftExtension<Guard = string, Action = string> {
  readonly guards: Readonly<Record<string, ReturnType<typeof guard>>>;
  readonly actions: Readonly<Record<string, ReturnType<typeof act>>>;
  /** New states and events, and transitions that are tried before those of figure 2. */
  readonly prepend?: ChartFragment<Guard, Action>;
  /** Transitions, entry actions and exit actions that come after those of figure 2. */
  readonly append?: ChartFragment<Guard, Action>;
  readonly insert?: readonly Insertion<Action>[];
}

type Kind = 'guards' | 'actions';
type Names<Each, K extends Kind> = Each extends Record<K, infer Rules> ? keyof Rules & string : never;

/** The guards or the actions of all `sources`. */
export function mergeRules<Source extends Pick<RaftExtension, Kind>, K extends Kind>(
  sources: readonly Source[],
  kind: K,
) {
  const entries = sources.flatMap((source) => Object.entries(source[kind]));
  const rules = Object.fromEntries(entries);
  assert(Object.keys(rules).length === entries.length, `the ${kind} of Raft's extensions have distinct names`);
  return rules as Record<Names<Source, K>, RaftExtension[K][string]>;
}

const listOf = <T>(given: OneOrMore<T> | undefined): readonly T[] => [given ?? []].flat() as readonly T[];

/** Groups the values of `records` by key, in their order, and combines each group. */
function combine<T, U>(
  records: readonly (Readonly<Record<string, T | undefined>> | undefined)[],
  join: (values: readonly T[], key: string) => U,
): Record<string, U> {
  const keys = new Set(records.flatMap((record) => Object.keys(record ?? {})));
  const valuesOf = (key: string) => records.map((record) => record?.[key]).filter((value) => value !== undefined);
  return Object.fromEntries([...keys].map((key) => [key, join(valuesOf(key), key)]));
}

/**
 * Adds `extensions` to the chart `figure`. Wherever several of them have a transition or an action, the order is: the
 * prepended ones in the order of `extensions`, those of `figure`, the appended ones in the order of `extensions`.
 */
export function extendChart(figure: ChartFragment, extensions: readonly RaftExtension[]): ChartFragment {
  const insertions = extensions.flatMap(({ insert = [] }) => insert);
  const placed = new Set<string>();

  const inserted = (event: string, side: 'before' | 'after', anchor: string): string[] =>
    insertions
      .filter((each) => each.on.some((type) => type === event) && each[side]?.includes(anchor))
      .map(({ action }) => {
        placed.add(`${action} on ${event}`).add(`${action} ${side} ${anchor}`);
        return action;
      });

  const transitions = (lists: readonly OneOrMore<Transition<string, string>>[], event: string) =>
    lists.flatMap(listOf).map((transition) => ({
      ...transition,
      actions: listOf(transition.actions).flatMap((action) => [
        ...inserted(event, 'before', action),
        action,
        ...inserted(event, 'after', action),
      ]),
    }));

  const merge = (parts: readonly ChartFragment[]): ChartFragment => {
    const all = <Key extends keyof ChartFragment>(key: Key) => parts.map((part) => part[key]);
    const always = all('always').flatMap(listOf);
    return Object.assign({}, ...parts, {
      entry: all('entry').flatMap(listOf),
      exit: all('exit').flatMap(listOf),
      ...(always.length > 0 && { always }),
      after: combine(all('after'), transitions),
      on: combine(all('on'), transitions),
      states: combine(all('states'), merge),
    });
  };

  const partsOf = (side: 'prepend' | 'append') => extensions.flatMap((extension) => extension[side] ?? []);
  const chart = merge([...partsOf('prepend'), figure, ...partsOf('append')]);
  for (const { action, ...insertion } of insertions)
    for (const [relation, names] of Object.entries(insertion))
      for (const name of names)
        assert(placed.has(`${action} ${relation} ${name}`), `the chart has a place for ${action} ${relation} ${name}`);
  return chart;
}
