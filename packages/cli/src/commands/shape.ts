import { Output } from '@synod/terminal/output';
import { type Command, Option } from 'commander';
import type { ShapeFlags } from '../shape/run.ts';
import { withSetupOption } from './machine-options.ts';

const HELP = `
The shape of a machine is its states, timers and invokes, and the types of its context, events and
input, also of its children. The command keeps the shape of each version in a module beside the
machine, such as order.versions.ts. Commit that module, and pass ...versions to storedMachine,
entities or spawn.

Run it again after each change. If stored snapshots may not fit, it drafts a migration with
questions. The module then neither compiles nor loads until you have answered them.

Examples:
  synod shape src/order.ts              (the first time)
  synod shape                           (each machine below this folder that has such a module)
  synod shape --check                   (in CI)
  synod shape src/order.ts --raise      (for a change that no type shows, such as euros to cents)

Exit status:
  0  each module has the shape of its machine
  1  a module has open questions, or is outdated and was not written
  2  invalid input: flags, arguments, files, a machine whose types cannot be read`;

export function addShapeCommand(program: Command): void {
  withSetupOption(program.command('shape'))
    .argument('[machines...]', 'MODULE or MODULE#EXPORT of a machine, a module of versions, or a folder; default: .')
    .description("record a stored machine's shape, and draft the migration after a change")
    .option('--check', 'write nothing, and fail if a module is outdated')
    .addOption(
      new Option('--no-draft', 'write only the changes that ask nothing, and fail for the others').conflicts('check'),
    )
    .addOption(new Option('--raise', 'begin a new version even if the shape needs none').conflicts('check'))
    .option('--json', 'print JSON')
    .addHelpText('after', HELP)
    .action(async (machines: string[], flags: ShapeFlags) => {
      const { runShape } = await import('../shape/run.ts');
      process.exitCode = await runShape(machines, flags, new Output(flags.json === true));
    });
}
