import { existsSync, readFileSync } from 'node:fs';
import { runInOwnProcess, synod } from '@synod/test-support/command/synod';
import type { Command } from 'commander';
import { describe, expect, it } from 'vitest';
import { OVERVIEW } from '../src/help.ts';
import { createProgram } from '../src/program.ts';

function helpOf(command: Command): string {
  let help = '';
  command.setOptionValue('helpAll', true);
  command.configureOutput({ writeOut: (text) => (help += text), getOutHelpWidth: () => 100 }).outputHelp();
  return help;
}

const treeOf = (command: Command, path: string): { path: string; command: Command; help: string }[] => [
  { path, command, help: helpOf(command) },
  ...command.commands.flatMap((each) => treeOf(each, `${path} ${each.name()}`)),
];

const program = createProgram();
const all = treeOf(program, 'synod');
const find = (path: string) => all.find((each) => each.path === path) ?? expect.unreachable(`${path} is missing`);
const grouped = all.filter(({ path }) => /^synod (kv|fault) /.test(path));
const shortForm = (text: string) => text.replace(/synod (kv|fault) /, 'synod ');
const wideLines = (help: string) => help.split('\n').filter((line) => line.length > 100);
const flagsIn = (help: string): string[] => help.match(/(?<=^ {2})--[\w-]+/gm) ?? [];

describe('synod --help', () => {
  it('fits in 40 lines of 100 columns in a pipe', async () => {
    const { code, out } = await runInOwnProcess('--help');
    expect(code).toBe(0);
    expect(out.trimEnd().split('\n').length).toBeLessThanOrEqual(40);
    expect(wideLines(out)).toEqual([]);
    expect(out).toMatch(/^Usage: .*\n\nSynod is .*\n.*\nStart with .*\n\n.*your XState machines:\n {2}generate /);
    expect(out).toMatch(/^Manual: \S*book\/index\.md; by task: \S*AGENTS\.md$/m);
  });

  it('offers to play a machine', () => {
    expect(find('synod').help).toMatch(/^Start with "synod inspect \S+\.ts".*^ {2}inspect +play a machine /ms);
  });

  it('lists shape and entities apart from the clusters', () => {
    expect(find('synod').help).toMatch(/\n\nStore your machines.*:\n {2}shape .*\n {2}entities .*\n\n/);
  });

  it('lists every command except the short forms', () => {
    const short = grouped.map(({ path }) => shortForm(path));
    const names = program.commands.map((each) => each.name()).filter((name) => !short.includes(`synod ${name}`));
    const listed = find('synod').help.match(/(?<=^ {2})\w+(?= {2})/gm);
    expect(listed?.sort()).toEqual(names.sort());
    expect(find('synod').help).toMatch(/^Usage: .*"synod help <command>"/);
  });
});

describe('the help of each command', () => {
  it('fits in 100 columns', () => {
    expect(all.flatMap(({ help }) => wideLines(help))).toEqual([]);
  });

  it.each(['check', 'kv put', 'kv member add', 'fault kill'])('is printed by "synod help %s"', async (path) => {
    expect((await synod('help', ...path.split(' '))).out).toMatch(new RegExp(`^Usage: synod ${path} `));
  });

  it('lists each flag once, in groups of at most nine', () => {
    expect.hasAssertions();
    for (const { path, command, help } of all.slice(1)) {
      expect(flagsIn(help).sort(), path).toEqual(command.options.map(({ long }) => long).sort());
      for (const group of help.split('\n\n')) expect(flagsIn(group).length, path).toBeLessThanOrEqual(9);
    }
  });
});

describe('the help of check', () => {
  it('leaves the flags and examples for protocols to --help-all', async () => {
    const short = await synod('check', '--help');
    const long = await synod('check', '--help-all');
    expect([short.code, long.code]).toEqual([0, 0]);
    expect(flagsIn(short.out)).toEqual(expect.arrayContaining(['--max-events', '--crashes', '--dom', '--help-all']));
    expect(short.out).not.toMatch(/--model|--partition|--no-symmetry|check raft/);
    expect(flagsIn(long.out)).toEqual(flagsIn(find('synod check').help));
    expect(long.out).toContain('synod check raft');
  });
});

describe('the line "Manual:"', () => {
  it.each(Object.values(OVERVIEW).flatMap(Object.keys))('of %s names a page of its own', (name) => {
    const [, page = ''] = /^Manual: (.+)$/m.exec(find(`synod ${name}`).help) ?? [];
    expect(page).not.toMatch(/index\.md$/);
    expect(existsSync(page), page).toBe(true);
  });

  it('of the overview names pages that exist', () => {
    const [, ...pages] = /^Manual: (.+); by task: (.+)$/m.exec(find('synod').help) ?? [];
    expect(pages.map(existsSync)).toEqual([true, true]);
  });
});

describe('the commands of the last release', () => {
  it('keep their arguments, their flags and their own help', () => {
    const lines = readFileSync(new URL('fixtures/released/commands.txt', import.meta.url), 'utf8')
      .trim()
      .split('\n');
    expect(lines.length).toBeGreaterThan(60);
    for (const line of lines) {
      const [path = '', ...words] = line.split(/ (?=[-<[])/);
      const { command, help } = find(path);
      expect(help).toMatch(new RegExp(`^Usage: ${path} `));
      const flags = command.options.map(({ long, required }) => `${long}${required ? '=' : ''}`);
      expect(flags, path).toEqual(expect.arrayContaining(words.filter((word) => word.startsWith('-'))));
      const given = words.filter((word) => !word.startsWith('-'));
      expect(command.registeredArguments.length, path).toBeGreaterThanOrEqual(given.length);
      for (const [at, { required }] of command.registeredArguments.entries())
        if (required) expect(given[at], path).toMatch(/^</);
    }
  });

  it('have the help of the commands under kv and fault', () => {
    expect.hasAssertions();
    for (const { path, help } of grouped) expect(find(shortForm(path)).help).toBe(shortForm(help));
  });

  it.each([
    ['kv get a --data no-such-directory --json', 4],
    ['kv member list --data no-such-directory', 4],
    ['kv put a', 2],
    ['fault kill n1 --data no-such-directory', 4],
    ['fault drop n1 n2 7', 2],
  ])('fail as "synod %s" does', async (line, code) => {
    const args = line.split(' ');
    const result = await synod(...args);
    expect(result.code).toBe(code);
    expect(await synod(...args.slice(1))).toEqual(result);
  });
});

it.each([
  ['genrate', 'Did you mean generate?'],
  ['bakup', 'Did you mean backup?'],
  ['kv bakup', 'Did you mean backup?'],
  ['faults kill', 'Did you mean fault?'],
  ['fault partiton', 'Did you mean partition?'],
  ['check --max-evnts', 'Did you mean --max-events?'],
  ['--verison', 'Did you mean --version?'],
  ['init', 'to start an app, use "synod new shop --app"'],
  ['init shop', 'to start an app, use "synod new shop --app"'],
  ['check --all-modls', 'Did you mean --all-models?'],
  ['kv status', 'use "synod status"'],
  ['kv run --nodes 3', 'use "synod run kv"'],
])('"synod %s" gets a suggestion', async (line, suggestion) => {
  expect(await synod(...line.split(' '))).toMatchObject({ code: 2, err: expect.stringContaining(suggestion) });
});
