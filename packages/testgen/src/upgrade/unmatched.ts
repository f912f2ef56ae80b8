import { isMachine } from '@synod/statechart/internal';
import type { Migration } from '@synod/statechart/internal/host';
import type { AnyStateMachine } from 'xstate';
import { actorLogicsOf, stateNodesOf } from '../code/machine-parts.ts';
import type { Release, Restored } from './restore.ts';

const withChildren = (migration: Migration): Migration[] => [
  migration,
  ...Object.values(migration.actors ?? {}).flatMap(withChildren),
];

/** The keys of `after` in a machine, or else in all machines below it. A spawned child's id does not tell its logic. */
function delaysOf(root: AnyStateMachine, ofChildren: boolean): string[] {
  const childrenOf = (machine: AnyStateMachine) => actorLogicsOf(machine).filter(isMachine);
  const machines = new Set(ofChildren ? childrenOf(root) : [root]);
  if (ofChildren) for (const machine of machines) for (const child of childrenOf(machine)) machines.add(child);
  return [...machines].flatMap((each) =>
    stateNodesOf(each.root).flatMap(({ after }) => after.map(({ delay }) => String(delay))),
  );
}

/** Finds the names in `delays` and `drops` that match nothing. A restore ignores them. */
export class UnmatchedNames {
  readonly #matched = new Set<string>();

  note({ contexts }: Restored): void {
    for (const { version, path } of contexts?.matched ?? []) this.#matched.add(`${version} ${path}`);
  }

  list({ machine: before, version: from = 1 }: Release, { machine: after, migrate = {} }: Release): string[] {
    const entries = Object.entries(migrate).filter(([version]) => Number(version) >= from);
    return entries.flatMap(([version, own], at) =>
      withChildren(own).flatMap((migration) => {
        const { delays = {}, drops = [] } = migration;
        const unknown = (names: readonly string[], known: readonly string[], field: string, where: string) =>
          names
            .filter((name) => !known.includes(name))
            .map((name) => `migrate.${version} names "${name}" in "${field}", which ${where}`);
        // The machines between the first and the last entry are unknown.
        const keys = Number(version) === from ? Object.keys(delays) : [];
        const targets = at === entries.length - 1 ? Object.values(delays).filter((each) => each !== null) : [];
        const matched = drops.filter((path) => this.#matched.has(`${version} ${path}`));
        return [
          ...unknown(keys, delaysOf(before, migration !== own), 'delays', 'no "after" of the old machine has'),
          ...unknown(
            targets.map(String),
            delaysOf(after, migration !== own),
            'delays',
            'no "after" of the new machine has',
          ),
          ...unknown(drops, matched, 'drops', 'no restored context has'),
        ];
      }),
    );
  }
}
