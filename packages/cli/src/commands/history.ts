import { CONSISTENCY_LEVELS } from '@synod/checker/internal/history';
import { parseFilePath, parsePositive, wholeNumber } from '@synod/terminal/options';
import { Output, verdictHelp } from '@synod/terminal/output';
import { type Command, Option } from 'commander';
import type { HistoryOptions } from '../history/run.ts';

const HELP = `
Levels:
  linearizable  one order of all operations gives their answers, and respects real time
  sequential    one order of all operations gives their answers, and respects each client's order
  causal        each client sees causes before their effects
  pram          each client sees the writes of every client in the order in which that one made them
  session       read your writes, monotonic reads, monotonic writes, writes follow reads
  eventual      readers agree once nobody writes any more

Examples:
  synod torture kv --out run.jsonl; synod history run.jsonl
  synod history store/latest/history.edn --initial 0
  synod history jepsen.log --require eventual --within 5000`;

export function addHistoryCommand(program: Command): void {
  program
    .command('history')
    .argument(
      '<file>',
      "a history of synod torture kv, or Jepsen's history.edn (also as JSON), history.txt or jepsen.log; - for standard input",
      parseFilePath,
    )
    .description('judge which levels of consistency a history keeps, and show the operations that violate the others')
    .addOption(
      new Option('--require <level>', 'the level that decides the exit status')
        .choices(CONSISTENCY_LEVELS)
        .default('linearizable'),
    )
    .option('--initial <value>', "what Jepsen's keys hold before their first write, in EDN; default: nil")
    .option(
      '--within <milliseconds>',
      'for eventual consistency: how long after the last write readers may differ',
      wholeNumber(0, 86_400_000),
    )
    .option('--max-seconds <seconds>', 'time for each search', parsePositive, 30)
    .option('--json', 'print JSON')
    .addHelpText('after', HELP)
    .addHelpText('after', verdictHelp('the required level is violated'))
    .action(async (path: string, options: HistoryOptions) => {
      const { judgeFile } = await import('../history/run.ts');
      process.exitCode = await judgeFile(path, options, new Output(options.json === true));
    });
}
