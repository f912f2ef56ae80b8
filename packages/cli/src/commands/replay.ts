import { parseFilePath, wholeNumber } from '@synod/terminal/options';
import { Output, verdictHelp } from '@synod/terminal/output';
import type { Command } from 'commander';
import { groupFlags } from '../help.ts';
import type { ReplayOptions } from '../replay/run.ts';
import { withSetupOption } from './machine-options.ts';
import { deadlineOption } from './property.ts';

const EXAMPLES = `
Examples:
  synod replay synod-raft-42.json
  synod replay synod-raft-42.json --inspect
  synod replay synod-raft-42.json --as-test seed-42.test.ts
  synod check raft --mutant forgets-vote --save found.json; synod replay found.json
  synod replay found.json --module lease --as-test lease.test.ts`;

const FLAG_GROUPS = {
  'Results:': '--inspect --port --as-test --last --all --json',
  'The code to run:': '--module --adapter --deadline',
  'Browser globals:': '--dom --setup',
};

export function addReplayCommand(program: Command): void {
  withSetupOption(groupFlags(program.command('replay'), FLAG_GROUPS))
    .argument(
      '<file>',
      'a replay file of synod sim or synod property, a counterexample of synod check, or a trace',
      parseFilePath,
    )
    .description('show a saved run and tell its story, and run it again to see whether it still fails')
    .option('--as-test [file]', 'write the run as a Vitest test to a file; without a file, print the test')
    .option(
      '--module <path>',
      'module or folder of its protocol, if the protocol is not built in; for a machine, MODULE#EXPORT',
    )
    .option(
      '--last <rows>',
      'show only this many final rows of the diagram and of the story; the diagram of a stuck simulation includes its faults',
      wholeNumber(1, 1_000_000),
      100,
    )
    .option('--adapter <module>', 'for a run of synod property: replay it with this adapter', parseFilePath)
    .addOption(deadlineOption)
    .option('--all', 'show the whole diagram and story')
    .option('--inspect', 'open the run in the inspector')
    .option('--port <port>', 'port of the inspector; 0: chosen by the system', wholeNumber(0, 65_535), 0)
    .option('--json', 'print JSON')
    .addHelpText('after', EXAMPLES)
    .addHelpText('after', verdictHelp('the run still fails'))
    .action(async (path: string, options: ReplayOptions) => {
      const output = new Output(options.json === true);
      const { runReplay } = await import('../replay/run.ts');
      process.exitCode = await runReplay(path, options, output);
    });
}
