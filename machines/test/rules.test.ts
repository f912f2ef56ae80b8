/** @module-tag slow */

import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path/posix';
import { fileURLToPath } from 'node:url';
import { chartOf } from '@synod/protocol';
import { specifications } from '@synod/test-support/specifications';
import { describe, expect, it } from 'vitest';
import type { AnyStateMachine } from 'xstate';

const folder = fileURLToPath(new URL('../src/', import.meta.url));
const isSource = (file: string) => file.endsWith('.ts') && !/(^|\/)test\/|mutants\.ts$/.test(file);
/** The runtime runs the charts of a session, so they are in a package that it can import. */
const SESSION = '../../packages/protocol/src/session';
const sources = new Map(
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .concat(readdirSync(join(folder, SESSION)).map((file) => join(SESSION, file)))
    .filter(isSource)
    .map((file) => [file, readFileSync(join(folder, file), 'utf8')]),
);

/** Reads a chart's file and the files whose rules it imports, except through another protocol's index. */
function read(file: string, known = new Set<string>()): Set<string> {
  const text = sources.get(file);
  if (text === undefined || known.has(file) || file.endsWith('/index.ts')) return known;
  known.add(file);
  for (const [, path] of text.matchAll(/^(?:import|export) (?!type )[^;]*? from '(\.[^']+)';/gm))
    read(join(dirname(file), path as string), known);
  return known;
}

/** The names of guards and actions in a chart. */
function namesIn(part: unknown, under = '', names = new Set<string>()): Set<string> {
  if (typeof part === 'string' && ['guard', 'actions', 'entry', 'exit'].includes(under)) names.add(part);
  else if (Array.isArray(part)) for (const each of part) namesIn(each, under, names);
  else if (typeof part === 'object' && part !== null)
    for (const [key, value] of Object.entries(part)) namesIn(value, key, names);
  return names;
}

/**
 * The file of each definition of a guard or action. Matches `name: act(…)`, `const name = act(…)`, and calls of
 * helpers that create rules.
 */
const definitionsOf = (name: string, files: Iterable<string>): string[] => {
  const property = `(?:^ +|[{,] )${name}: (?:\\w+\\.)?[a-z]\\w*\\(`;
  const constant = `const ${name} = .*\\b(?:guard|act)\\(`;
  const definition = new RegExp(`${property}|${constant}`, 'gm');
  return [...files].flatMap((file) => [...(sources.get(file) as string).matchAll(definition)].map(() => file));
};

const machines = new Map<AnyStateMachine, string>();
for (const { name, roles } of specifications)
  for (const [role, { machine }] of Object.entries(roles))
    if (!machines.has(machine)) machines.set(machine, `${name} ${role}`);

describe('each guard and action of a chart has one definition', () => {
  it.each([...machines].map(([machine, title]) => [title, machine] as const))('%s', (title, machine) => {
    const charts = [...sources.keys()].filter((file) => sources.get(file)?.includes(`id: '${machine.id}',`));
    const own = charts.filter((file) => file.startsWith(`${title.split(' ')[0]}/`));
    expect(own.length > 0 ? own : charts, `the chart "${machine.id}" stands in one file`).toHaveLength(1);
    const files = read((own[0] ?? charts[0]) as string);
    const names = [...namesIn(chartOf(machine))];
    expect(names.length).toBeGreaterThan(0);
    for (const name of names) expect(definitionsOf(name, files), name).toHaveLength(1);
  });

  it('and every rule is named by a chart', () => {
    const named = new Set([...machines.keys()].flatMap((machine) => [...namesIn(chartOf(machine))]));
    const rules = [...machines.keys()].flatMap(({ implementations: { guards, actions } }) =>
      Object.keys({ ...guards, ...actions }),
    );
    expect(rules.filter((name) => !named.has(name))).toEqual([]);
  });
});
