import { functionsOf, invocationsOf, machineAndDescendants } from '@synod/protocol/internal';
import { parentOf, usedGuardNamesOf } from '@synod/statechart/internal';
import { distance } from 'fastest-levenshtein';
import type { AnyStateMachine } from 'xstate';
import type { App } from './app.ts';

/** Whether two names differ only by case, and by one letter or a swap of two. */
function isMisspelling(one: string, other: string): boolean {
  const [a, b] = [one.toLowerCase(), other.toLowerCase()];
  return distance(a, b) <= ([...a].sort().join() === [...b].sort().join() ? 2 : 1);
}

/** Lists the named actors that a machine invokes, or has spawned in some run. */
function usedActorNamesOf({ coverage }: App, machine: AnyStateMachine): ReadonlySet<string> {
  const spawned = [...coverage.landmarks]
    .flatMap(({ worlds }) => [...worlds.values()].flatMap(({ open }) => [...open.actors.values()]))
    .filter(({ ref }) => Object(parentOf(ref)).logic?.config === machine.config);
  const sources: unknown[] = [...invocationsOf(machine), ...spawned.map(({ ref }) => ref)].map(({ src }) => src);
  return new Set(sources.filter((src): src is string => typeof src === 'string' && !src.startsWith('xstate.')));
}

/** Records the actors and guards without an implementation as assumptions, and as gaps if their names seem misspelt. */
export function noteMissingImplementations(app: App): void {
  for (const machine of new Set(app.roots.flatMap(machineAndDescendants)))
    for (const kind of ['actor', 'guard'] as const) {
      const given = machine.implementations[`${kind}s`];
      const used = kind === 'actor' ? usedActorNamesOf(app, machine) : usedGuardNamesOf(machine);
      const missing = [...used].filter((name) => !given[name]).sort();
      if (missing.length === 0) continue;
      app.assumptions.add(
        'code',
        `The check assumes that the app provides these ${kind}s later: ${missing.join(', ')}.`,
      );
      // Code can name an implementation too, as in `spawn('load')` or `check('isOk')`.
      const quoted = functionsOf(machine).flatMap(({ fn }) => String(fn).split(/['"`]/));
      const unused = Object.keys(given).filter((name) => !used.has(name) && !quoted.includes(name));
      for (const name of missing) {
        const meant = unused.find((each) => isMisspelling(name, each));
        if (meant)
          app.gaps.add(
            `The ${kind} "${name}" has no implementation, and "${meant}" is never used; correct the name, or provide the ${kind}.`,
          );
      }
    }
}
