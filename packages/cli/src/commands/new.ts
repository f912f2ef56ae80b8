import { parseDirectory } from '@synod/terminal/options';
import { Output } from '@synod/terminal/output';
import type { Command } from 'commander';

const EXAMPLES = `
Examples:
  synod new shop --app
  synod new lease
  synod new src/protocols/lease`;

export function addNewCommand(program: Command): void {
  program
    .command('new')
    .argument('<folder>', 'folder to create; a protocol gets its name', parseDirectory)
    .description('create a small working protocol, or a whole app, to be changed into yours')
    .option('--app', 'create an app: a shop with stored machines, a page, tests, a Dockerfile and a Compose file')
    .option('--json', 'print JSON')
    .addHelpText('after', EXAMPLES)
    .action(async (folder: string, options: { readonly app?: boolean; readonly json?: boolean }) => {
      const output = new Output(options.json === true);
      if (options.app) return (await import('../new/create-app.ts')).createApp(folder, output);
      const { createProtocol } = await import('../new/create-protocol.ts');
      await createProtocol(folder, output);
    });
}
