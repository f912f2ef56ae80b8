import { isSynodError, type SynodError } from '@synod/protocol';
import { usageError } from '@synod/terminal/options';
import { EXIT_HELP, exitCode, Output } from '@synod/terminal/output';
import { withUserModules, writeOut } from '@synod/terminal/stdout';
import { VERSION } from '@synod/terminal/version';
import { Command, CommanderError } from 'commander';
import { addCheckCommand } from './commands/check.ts';
import { addClusterCommands } from './commands/cluster.ts';
import { addCopyCommand } from './commands/copy.ts';
import { addEntitiesCommand } from './commands/entities.ts';
import { addExperimentCommand } from './commands/experiment.ts';
import { addExplainCommand } from './commands/explain.ts';
import { addFaultCommand } from './commands/faults.ts';
import { addGenerateCommand } from './commands/generate.ts';
import { addHistoryCommand } from './commands/history.ts';
import { addInspectCommand } from './commands/inspect.ts';
import { addKvCommand } from './commands/kv.ts';
import { addMutantsCommand } from './commands/mutants.ts';
import { addMutateCommand } from './commands/mutate.ts';
import { addNewCommand } from './commands/new.ts';
import { addPropertyCommand } from './commands/property.ts';
import { addRecoverCommand } from './commands/recover.ts';
import { addReplayCommand } from './commands/replay.ts';
import { addRequestCommand } from './commands/request.ts';
import { addRunCommand, runsProtocol, withPlayedProtocol } from './commands/run.ts';
import { addSimCommand } from './commands/sim.ts';
import { addTortureCommand } from './commands/torture.ts';
import { addValidateCommand } from './commands/validate.ts';
import { addWorkerCommand } from './commands/worker.ts';
import { formatOverview, helpWidthOf } from './help.ts';
import { manualOfCommand } from './manual.ts';

/** The `synod` command with all its subcommands. It throws on invalid arguments and prints nothing itself. */
export function createProgram(): Command {
  const program = new Command('synod')
    .version(VERSION)
    .configureHelp({ showGlobalOptions: true, subcommandTerm: (command) => command.name() })
    .configureOutput({
      writeOut: (text) => writeOut(text),
      outputError: () => {},
      getOutHelpWidth: () => helpWidthOf(process.stdout),
      getErrHelpWidth: () => helpWidthOf(process.stderr),
    })
    .exitOverride();
  addRunCommand(program);
  addClusterCommands(program);
  addRequestCommand(program);
  addInspectCommand(program);
  for (const command of program.commands) command.addHelpText('after', EXIT_HELP);
  // The commands below document exit statuses of their own.
  addNewCommand(program);
  addCheckCommand(program);
  addSimCommand(program);
  addTortureCommand(program);
  addHistoryCommand(program);
  addGenerateCommand(program);
  addPropertyCommand(program);
  addReplayCommand(program);
  addMutantsCommand(program);
  addWorkerCommand(program);
  addMutateCommand(program);
  addValidateCommand(program);
  addExperimentCommand(program);
  addEntitiesCommand(program);
  addCopyCommand(program);
  addRecoverCommand(program);
  addExplainCommand(program);
  for (const command of program.commands)
    command.addHelpText('after', () => `\nManual: ${manualOfCommand(command.name())}`);
  addKvCommand(program);
  addFaultCommand(program);
  // Set last, so that no subcommand inherits it. The overview omits the short forms, but typos of them get suggestions.
  return program.configureHelp({ formatHelp: formatOverview });
}

const RUNNING_MODULES = [
  'check',
  'sim',
  'generate',
  'property',
  'replay',
  'mutants',
  'mutate',
  'validate',
  'inspect',
  'worker',
];

/** Whether a command may run the user's modules, which may print, and leave timers and servers running. */
export function runsModules(args: readonly string[]): boolean {
  const [command = '', action] = args;
  return RUNNING_MODULES.includes(command) || (command === 'entities' && action === 'migrate') || runsProtocol(args);
}

/** Commander's `help` reads only one name, so `help kv put` becomes `kv put --help`. */
function withNestedHelp(args: readonly string[]): readonly string[] {
  if (args[0] === 'help' && args.length > 2) return withNestedHelp([...args.slice(1), '--help']);
  // Commander would show the help of `run`, which lacks the flags.
  return runsProtocol(args) && args.includes('--help') ? ['run', 'protocol', '--help'] : args;
}

/** Runs one command. Prints an error to stderr and sets the exit code of the process. */
export async function runCommandLine(args: readonly string[]): Promise<void> {
  const run = () => createProgram().parseAsync(withNestedHelp(withPlayedProtocol(args)), { from: 'user' });
  try {
    await (runsModules(args) ? withUserModules(run) : run());
  } catch (thrown) {
    let error = thrown;
    if (thrown instanceof CommanderError) error = usageOf(thrown, args);
    else if (runsModules(args)) error = (await import('@synod/files/internal/modules')).withUserCause(thrown);
    if (!error && thrown instanceof CommanderError) return;
    if (args[0] === 'init' && (args.length === 1 || thrown instanceof CommanderError)) error = withAppHint(error);
    new Output(args.includes('--json')).error(error);
    process.exitCode = exitCode(error);
  }
}

/** `synod init` is short for `synod kv init`, but newcomers expect it to make a project. */
const withAppHint = (error: unknown): unknown =>
  isSynodError(error) && error.code === 'USAGE'
    ? usageError(`${error.message} "init" founds a key-value store; to start an app, use "synod new shop --app".`)
    : error;

/** Commands that users look for under `synod kv`, but that serve other kinds of cluster too. */
const OUTSIDE_KV = new Map([
  ['run', 'run kv'],
  ['start', 'run kv'],
  ['status', 'status'],
  ['stop', 'stop'],
  ['torture', 'torture kv'],
]);

/** Converts an error of commander to a `SynodError`; undefined for `--help` and `--version`, which are no errors. */
function usageOf(
  { code, exitCode, message }: CommanderError,
  [group, name = '']: readonly string[],
): SynodError | undefined {
  if (exitCode === 0) return undefined;
  if (code === 'commander.help') return usageError('No command given; run "synod --help" for a list.');
  if (group === 'kv' && OUTSIDE_KV.has(name))
    return usageError(`Unknown command 'kv ${name}'; use "synod ${OUTSIDE_KV.get(name)}".`);
  const text = message
    .replace(/^error: /, '')
    .replace(/\s+/g, ' ')
    .replace(/[.\s]+$/, '');
  return usageError(`${text.charAt(0).toUpperCase()}${text.slice(1)}; see --help.`);
}
