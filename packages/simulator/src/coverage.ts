import { chartOf } from '@synod/protocol';
import type { Roles } from '@synod/protocol/internal/verify';
import type { ChartState, TransitionRef } from '@synod/statechart/internal';
import type { CoverageCallback } from './host.ts';

/** Coverage of one role's chart: transitions taken, sorted by name, and transitions not taken, in document order. */
export interface RoleCoverage {
  readonly taken: readonly TransitionRef[];
  readonly missing: readonly TransitionRef[];
}

/** The coverage of a specification by one or more runs. */
export interface Coverage {
  /** By role, for the roles that have members. */
  readonly transitions: Readonly<Record<string, RoleCoverage>>;
  /** For each `sometimes` property, whether it was reached. */
  readonly sometimes: Readonly<Record<string, boolean>>;
  /**
   * Whether some run has met each premise of the properties, apart from those that `accept` names. `unused:NAME` is met
   * if a `sometimes` or the `when` of a `leadsTo` property held, and `field:context.FIELD` if a node had that field.
   */
  readonly premises: Readonly<Record<string, boolean>>;
  /** The clients' operations. Those that neither returned nor failed are open. */
  readonly operations: { readonly invoked: number; readonly returned: number; readonly failed: number };
  /** The number of faults that took effect, by kind. Each kind that was asked for is listed, also with 0. */
  readonly faults: Readonly<Record<string, number>>;
  readonly checks: CheckCounts;
}

/** The checks that the runs made. */
export interface CheckCounts {
  /** Runs in which the properties of states, steps or oracles were evaluated after at least one step. */
  readonly safety: number;
  /** Runs whose progress was checked after the faults had healed. */
  readonly progress: number;
  /** Forks in which the progress of a majority was checked. */
  readonly forks: number;
  /** Histories with at least one result that were checked, and histories that were empty or too large to check. */
  readonly histories: number;
  readonly unjudgedHistories: number;
}

/** Returns why these runs prove nothing despite having no violation, or undefined if they checked something. */
export function whyNothingChecked({ faults, checks }: Coverage): string | undefined {
  const asked = Object.keys(faults);
  if (asked.length > 0 && Object.values(faults).every((count) => count === 0))
    return `no faults were injected (asked for: ${asked.join(', ')}); simulate for longer, raise the intensity, or ask for none`;
  if (checks.unjudgedHistories > 0 && checks.histories === 0) return 'no history of the clients could be judged';
  if (checks.safety + checks.progress + checks.histories === 0) return 'no property was evaluated after any step';
  return undefined;
}

/** Records the transitions that the actors of each role take. */
export class TransitionCounter {
  readonly #taken: ReadonlyMap<string, Set<TransitionRef>>;
  readonly #roles: Roles;

  constructor(roles: Roles) {
    this.#roles = roles;
    this.#taken = new Map(Object.keys(roles).map((role) => [role, new Set()]));
  }

  covered = (role: string): CoverageCallback => {
    const taken = this.#taken.get(role);
    return (
      taken &&
      ((_, refs) => {
        for (const ref of refs) taken.add(ref);
      })
    );
  };

  get transitions(): Coverage['transitions'] {
    return Object.fromEntries(
      Object.entries(this.#roles).map(([role, { machine }]) => {
        const seen = this.#taken.get(role);
        const all = transitionsOf(chartOf(machine).root);
        return [
          role,
          { taken: all.filter((ref) => seen?.has(ref)).sort(), missing: all.filter((ref) => !seen?.has(ref)) },
        ];
      }),
    );
  }
}

const transitionsOf = ({ transitions, states }: ChartState): TransitionRef[] => [
  ...transitions.map(({ ref }) => ref),
  ...states.flatMap(transitionsOf),
];

/** Combines the coverage of two sets of runs of the same specification. */
export function mergeCoverage(a: Coverage, b: Coverage): Coverage {
  const transitions = Object.entries(b.transitions).map(([role, theirs]): [string, RoleCoverage] => {
    const ours = new Set(a.transitions[role]?.taken);
    const taken = [...theirs.taken, ...theirs.missing.filter((ref) => ours.has(ref))];
    return [role, { taken: taken.sort(), missing: theirs.missing.filter((ref) => !ours.has(ref)) }];
  });
  return {
    transitions: { ...a.transitions, ...Object.fromEntries(transitions) },
    sometimes: either(a.sometimes, b.sometimes),
    premises: either(a.premises, b.premises),
    operations: added(a.operations, b.operations),
    faults: added(a.faults, b.faults),
    checks: added(a.checks, b.checks),
  };
}

const either = (a: Coverage['sometimes'], b: Coverage['sometimes']): Coverage['sometimes'] =>
  Object.fromEntries(Object.keys({ ...a, ...b }).map((name) => [name, a[name] === true || b[name] === true]));

/** Adds counts by name. Names are sorted, so the result does not depend on the order of the runs. */
function added<Counts extends object>(a: Counts, b: Counts): Counts {
  const left = a as Record<string, number>;
  const right = b as Record<string, number>;
  const names = Object.keys({ ...left, ...right }).sort();
  return Object.fromEntries(names.map((name) => [name, (left?.[name] ?? 0) + (right?.[name] ?? 0)])) as Counts;
}
