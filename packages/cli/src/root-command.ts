import { writeOut } from '@synod/terminal/stdout';
import { VERSION } from '@synod/terminal/version';
import { Command } from 'commander';
import { helpWidthOf } from './help.ts';
import { manualOfCommand } from './manual.ts';

/** The `synod` command without subcommands. It throws on invalid arguments and prints nothing itself. */
export function createRootCommand(): Command {
  return new Command('synod')
    .version(VERSION)
    .configureHelp({ showGlobalOptions: true, subcommandTerm: (command) => command.name() })
    .configureOutput({
      writeOut: (text) => writeOut(text),
      outputError: () => {},
      getOutHelpWidth: () => helpWidthOf(process.stdout),
      getErrHelpWidth: () => helpWidthOf(process.stderr),
    })
    .exitOverride();
}

/** Ends the help of each subcommand so far with its page of the manual. */
export function addManuals(program: Command): void {
  for (const command of program.commands)
    command.addHelpText('after', () => `\nManual: ${manualOfCommand(command.name())}`);
}
