import { parseDirectory } from '@synod/terminal/options';
import { Output } from '@synod/terminal/output';
import { type Command, Option } from 'commander';

const EXAMPLES = `
Examples:
  synod new shop --app
  synod new helpdesk --app --minimal
  synod new lease
  synod new src/protocols/lease`;

export function addNewCommand(program: Command): void {
  program
    .command('new')
    .argument('<folder>', 'folder to create; the app or protocol gets its name', parseDirectory)
    .description('create a small working protocol, or a whole app, to be changed into yours')
    .option('--app', 'create an app: a shop with stored machines, a page, tests, a Dockerfile and a Compose file')
    .addOption(
      new Option('--minimal', 'create the app with one small machine instead of the shop').implies({ app: true }),
    )
    .option('--json', 'print JSON')
    .addHelpText('after', EXAMPLES)
    .action(async (folder: string, options: Partial<Record<'app' | 'minimal' | 'json', boolean>>) => {
      const output = new Output(options.json === true);
      if (options.app)
        return (await import('../new/create-app.ts')).createApp(folder, options.minimal === true, output);
      const { createProtocol } = await import('../new/create-protocol.ts');
      await createProtocol(folder, output);
    });
}
