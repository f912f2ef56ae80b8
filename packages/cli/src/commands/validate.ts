import { collectRepeated, parseFilePath, usageError, wholeNumber } from '@synod/terminal/options';
import { Output, verdictHelp } from '@synod/terminal/output';
import type { Command } from 'commander';
import { withSetupOption } from './machine-options.ts';

interface ValidateOptions {
  readonly machine?: readonly string[];
  readonly map?: string;
  readonly infer?: number;
  readonly cases?: string;
  readonly role?: string;
  readonly requireLinearizable?: boolean;
  readonly json?: boolean;
}

const EXAMPLES = `
Several files are parts of one run: one file per node, as written by "synod run --trace", or in an
app by recordTrace(system, file) of synod/runtime.

Examples:
  synod sim raft --trace trace.jsonl; synod validate trace.jsonl --machine raft
  synod run kv --trace traces; synod validate traces/*.jsonl
  synod validate a.jsonl b.jsonl --machine ./my-protocol
  synod validate trace.jsonl --machine ./lock.ts#protocol --machine raft
  synod validate app.log --machine ./checkout.ts#checkoutMachine --map mapping.json --infer 2`;

export function addValidateCommand(program: Command): void {
  withSetupOption(program.command('validate'))
    .argument(
      '<files...>',
      'trace files, or with --map a log file; - for standard input',
      (path: string, before: readonly string[] = []) => [...before, parseFilePath(path)],
    )
    .description('check that the machines allow a recorded run, and report the first step that they do not allow')
    .option(
      '--machine <name>',
      'machine to validate against: a protocol (name, module or folder), kv, or MODULE#EXPORT; repeatable; default: the one that the trace names',
      collectRepeated,
    )
    .option(
      '--map <mapping>',
      'for the log of an app: mapping from lines to what they say about the machine, as a JSON file or a module with a function',
      parseFilePath,
    )
    .option(
      '--infer <count>',
      'for a log: maximum number of unlogged events to infer between two lines',
      wholeNumber(0, 20),
    )
    .option(
      '--cases <module>',
      'for a log: inputs and payloads that it does not contain, as for synod generate',
      parseFilePath,
    )
    .option('--role <role>', 'for a log: role of the protocol', parseFilePath)
    .option('--require-linearizable', 'answer unknown also if the traces have no history to judge')
    .option('--json', 'print JSON')
    .addHelpText('after', EXAMPLES)
    .addHelpText(
      'after',
      verdictHelp('the machines do not allow a step, or the history is impossible or not linearizable'),
    )
    .action(async (files: readonly string[], options: ValidateOptions) => {
      const output = new Output(options.json === true);
      const { machine = [], map, infer, cases, role, requireLinearizable = false } = options;
      if (map !== undefined) {
        if (requireLinearizable) throw usageError('--require-linearizable applies only to traces; leave out --map.');
        const { judgeLog } = await import('../validate/log.ts');
        process.exitCode = await judgeLog(files, { ...options, machine, map, infer: infer ?? 0 }, output);
        return;
      }
      if ((infer ?? cases ?? role) !== undefined)
        throw usageError('--infer, --cases and --role apply only to logs; add --map.');
      const { judgeFiles } = await import('../validate/traces.ts');
      process.exitCode = await judgeFiles(files, machine, requireLinearizable, output);
    });
}
