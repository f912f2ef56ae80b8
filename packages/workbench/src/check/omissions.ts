import { relative } from 'node:path';
import { machineAndDescendants, unlessThrown } from '@synod/statechart/internal';
import type { AppResult } from '@synod/testgen';
import { ChartSource } from '@synod/testgen/internal';
import type { AppSource } from '../load/app-source.ts';

/** A gap at the line of its machine, or an unreached state at its own line. */
export interface Omission {
  readonly kind: 'gap' | 'unreached';
  readonly message: string;
  readonly file: string;
  readonly line: number;
}

/** Locates what a check has not covered. After a violation, the search may have ended early, so nothing is listed. */
export function omissionsOf(
  { verdict, gaps, unreached, unreachedTitles }: AppResult,
  source: AppSource,
): readonly Omission[] {
  if (verdict === 'violated') return [];
  const { machine } = source.subject;
  const code = new ChartSource(source.subjects.module, source.subjects.name);
  const omission = (kind: Omission['kind'], message: string, state = machine.root): Omission => {
    const { file, line } = code.locate({ state, keys: [] });
    return { kind, message, file: relative('', file), line };
  };
  const stateOf = (id: string) => {
    const found = machineAndDescendants(machine).flatMap(
      (each) => unlessThrown(() => each.getStateNodeById(`#${id}`)) ?? [],
    );
    // Machines without ids can have states with the same id.
    return found.length === 1 ? found[0] : undefined;
  };
  const states = unreachedTitles ?? unreached.map((id) => ({ id, title: id }));
  return [
    ...gaps.map((gap) => omission('gap', `No verdict: ${gap}`)),
    ...states.map(({ id, title }) => omission('unreached', `No run reached the state ${title}.`, stateOf(id))),
  ];
}
