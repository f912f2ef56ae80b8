import { resolve } from 'node:path';
import type { ChartLine } from '@synod/inspector/internal';
import { type ChartPart, ChartSource, namedParts } from '@synod/testgen/internal';
import type { PlayedMachine } from './play.ts';
import { actorOfChart, type ChartQuestion } from './routes.ts';

/** Finds the states and transitions of a chart in the source code. It leaves out those whose line is not certain. */
export function linesOfChart(loaded: PlayedMachine, { played, actor }: ChartQuestion): readonly ChartLine[] {
  const { subject, subjects } = loaded.source;
  const code = new ChartSource(subjects.module, subjects.name, subject.machine);
  // This leaves out the rules if one of them throws, as the page does.
  loaded.view(played);
  const { machine } = actorOfChart(loaded, loaded.follow(played).run, actor);
  const parts = new Map<string, ChartPart>();
  for (const [name, part] of namedParts(machine.root))
    if (part.keys[0] === 'entry') parts.set(part.state.id, { ...part, keys: [] });
    else if (part.keys[0] !== 'exit') parts.set(name, part);
  return [...parts].flatMap(([name, part]) => {
    const found = code.locateExactly(part);
    return found ? { part: name, file: resolve(found.file), line: found.line } : [];
  });
}
