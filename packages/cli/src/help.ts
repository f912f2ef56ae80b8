import { assert } from '@synod/protocol';
import type { Command, Help } from 'commander';
import { manualPathOf } from './manual.ts';

/** The width of help in a pipe, and its largest width in a terminal. */
const HELP_WIDTH = 100;

export const helpWidthOf = ({ columns }: NodeJS.WriteStream): number => Math.min(columns || HELP_WIDTH, HELP_WIDTH);

const PITCH = `Synod is an actor framework on XState v5, with Raft and other distributed protocols as statecharts.
The same tools show, test and store your own machines.
Start with "synod inspect ./cart.ts" or "synod check src/", or get an app: "synod new shop --app".`;

/** The commands that `synod --help` lists, by heading. It must fit in 40 lines. */
export const OVERVIEW = {
  'Test and debug your XState machines:': {
    generate: 'write a test file that covers the states, transitions and guards of a machine',
    property: 'send random events to a machine, and check its rules or compare your real app with it',
    check: 'find races and deadlocks: try every order of events, replies and timers',
    sim: 'take more and longer random runs than check does',
    mutate: 'score the generated tests: put small bugs into a machine, and count those they catch',
    replay: 'repeat a failing run that property, check or sim has saved',
    inspect: 'play a machine in the browser, watch an app, a cluster or a run, or export a chart',
    validate: 'check that a log or a recorded trace follows the machines',
    explain: 'say what an error code means, and what to do',
  },
  'Store your machines in an app:': {
    shape: "record a stored machine's states and types, and draft the migration after a change",
    entities: "operate your app's stored machines: list, show, resume, migrate, export, import",
  },
  'Write and study distributed protocols (the commands above also take a protocol):': {
    new: 'create a small working protocol to start from, or with --app a whole app',
    mutants: "confirm that check and sim find a protocol's hand-written bugs",
    worker: 'lend this computer to check, sim and mutants, through NATS',
    experiment: 'demonstrate CAP, PACELC, FLP or the two generals',
  },
  'Run real clusters:': {
    run: 'start a cluster on this computer: a protocol, or kv (the key-value store)',
    request: 'make a request to a protocol that runs with --play',
    status: 'show the nodes of the running cluster',
    stop: 'stop the running cluster, and keep its data',
    kv: 'use and operate the key-value store: put, get, watch, backup, node, doctor, ...',
    copy: "back up one node's data directory, while the node runs or is stopped",
    recover: "found a new cluster from one node's disk: a survivor, a backup or a copy",
    fault: 'inject a fault into the running cluster: kill, pause, partition, delay, ...',
    torture: 'test the store, elections or entities under random faults',
    history: 'check a history of reads and writes for linearizability and weaker consistency',
  },
};

const footer = () => `Exit status: 0 success, 1 failure or violation, 2 invalid input, 3 undecided, 4 unreachable.
Manual: ${manualPathOf('packages/docs/book/index.md')}; by task: ${manualPathOf('AGENTS.md')}`;

/** Formats `synod --help`. */
export function formatOverview(_program: Command, help: Help): string {
  const names = Object.values(OVERVIEW).flatMap(Object.keys);
  const width = Math.max(...names.map((name) => name.length));
  const groups = Object.entries(OVERVIEW).map(([heading, commands]) =>
    [heading, ...Object.entries(commands).map(([name, about]) => help.formatItem(name, width, about, help))].join('\n'),
  );
  const usage = 'Usage: synod [--version] <command> [options]; "synod help <command>" shows its flags and examples';
  return `${[usage, PITCH, ...groups].join('\n\n')}\n${footer()}\n`;
}

type FlagGroups = Readonly<Record<string, string>>;

/**
 * Groups the flags in the help of a command without subcommands. `groups` maps a heading to flags with spaces between
 * them; all other flags come last. Commander's own groups are stored in the options, which several commands share.
 * The groups of `longer` are shown only while the command's option `helpAll` is set.
 */
export function groupFlags(command: Command, groups: FlagGroups, longer: FlagGroups = {}): Command {
  const optionOf = (flag: string): unknown => {
    const option = command.options.find(({ long }) => long === flag);
    assert(option, `synod ${command.name()} has no flag ${flag}`);
    return option;
  };
  return command.configureHelp({
    ...command.configureHelp(),
    groupItems<T>(_all: T[], visible: T[]) {
      const grouped = new Map<string, T[]>();
      for (const [heading, flags] of Object.entries({ ...groups, ...longer })) {
        const options = flags.split(' ').map(optionOf);
        grouped.set(
          heading,
          options.flatMap((option) => visible.filter((item) => item === option)),
        );
      }
      const listed = [...grouped.values()].flat();
      const others = visible.filter((item) => !listed.includes(item));
      if (!command.getOptionValue('helpAll')) for (const heading of Object.keys(longer)) grouped.delete(heading);
      return grouped.set('Other options:', others);
    },
  });
}
