import { join } from 'node:path';
import type { Command } from 'commander';
import { codeBlock } from '../markdown.ts';
import { ROOT } from '../paths.ts';

const INTRODUCTION = `# Command line

What \`--help\` prints for each command. The command is \`npx synod\` in your app, and \`npm run synod --\` in the repository.
[The book](../book/index.md) explains the commands.`;

/** The page of the command line, from the built command's own help. */
export async function cliPage(): Promise<string> {
  const { createProgram } = await import(join(ROOT, 'packages/cli/dist/program.js'));
  const { OVERVIEW } = await import(join(ROOT, 'packages/cli/dist/help.js'));
  const program: Command = createProgram();
  const listed = Object.values<object>(OVERVIEW)
    .flatMap(Object.keys)
    .flatMap((name) => program.commands.filter((command) => command.name() === name));
  return [INTRODUCTION, ...sections(program, [], listed)].join('\n\n');
}

function sections(command: Command, above: readonly string[], below = command.commands): string[] {
  const words = [...above, command.name()];
  let help = '';
  command.configureOutput({
    writeOut: (text) => (help += text),
    getOutHelpWidth: () => 100,
    getOutHasColors: () => false,
  });
  command.setOptionValue('helpAll', true).outputHelp();
  return [
    `${words.length > 2 ? '###' : '##'} ${words.join(' ')}`,
    codeBlock('text', help.replace(/\n*^Manual: .*$/m, '')),
    ...below.flatMap((each) => sections(each, words)),
  ];
}
