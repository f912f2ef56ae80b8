import { trackInputs } from '@synod/files/internal';
import { isSynodError, type SynodError } from '@synod/protocol';
import { usageError } from '@synod/terminal/options';
import { exitCode, Output } from '@synod/terminal/output';
import { withUserModules } from '@synod/terminal/stdout';
import { type Command, CommanderError } from 'commander';
import { addManuals, createRootCommand } from './root-command.ts';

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
  'shape',
];

/** Whether these arguments run a protocol's simulation, and not another kind of cluster. */
const runsProtocol = ([command, what = '-', ...flags]: readonly string[]): boolean =>
  command === 'run' && (!/^(kv$|swim$|mutex$|-)/.test(what) || [what, ...flags].includes('--play'));

/** Only a protocol can be played, so with `--play`, `swim` names the protocol and not the command. */
const withPlayedProtocol = (args: readonly string[]): readonly string[] =>
  args[0] === 'run' && args[1] !== 'protocol' && args.includes('--play') ? args.toSpliced(1, 0, 'protocol') : args;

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

/** These commands are repeated after each change of a machine, so they load without the others. */
const LOADED_ALONE = new Map<string | undefined, () => Promise<(program: Command) => void>>([
  ['check', async () => (await import('./commands/check.ts')).addCheckCommand],
  ['sim', async () => (await import('./commands/sim.ts')).addSimCommand],
  ['generate', async () => (await import('./commands/generate.ts')).addGenerateCommand],
  ['shape', async () => (await import('./commands/shape.ts')).addShapeCommand],
  ['property', async () => (await import('./commands/property.ts')).addPropertyCommand],
]);

async function programFor(name: string | undefined): Promise<Command> {
  const addCommand = await LOADED_ALONE.get(name)?.();
  if (!addCommand) return (await import('./program.ts')).createProgram();
  const program = createRootCommand();
  addCommand(program);
  addManuals(program);
  return program;
}

/** Runs one command. Prints an error to stderr and sets the exit code of the process. */
export async function runCommandLine(args: readonly string[]): Promise<void> {
  trackInputs();
  const program = await programFor(args[0]);
  const run = () => program.parseAsync(withNestedHelp(withPlayedProtocol(args)), { from: 'user' });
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
