import { kvClient } from '@synod/cluster/client/connect';
import { wholeNumber } from '@synod/terminal/options';
import { Output } from '@synod/terminal/output';
import type { Command } from 'commander';
import { type KeyOptions, stalenessOf, withStaleness, withStoreOptions } from './options.ts';

interface ListOptions extends KeyOptions {
  readonly keysOnly?: boolean;
  readonly count?: boolean;
  readonly limit?: number;
  readonly after?: string;
}

const PAGE_KEYS = 1_000;

export function addListCommand(program: Command): void {
  withStaleness(withStoreOptions(program.command('list').argument('[prefix]', 'default: all keys', '')))
    .description('print the keys with a prefix, in order')
    .option('--keys-only', 'leave out the values')
    .option('--count', 'print only how many there are')
    .option('--limit <number>', 'print at most so many', wholeNumber(1, Number.MAX_SAFE_INTEGER))
    .option('--after <key>', 'begin after this key')
    .addHelpText(
      'after',
      '\nExamples:\n  synod kv list config/\n  synod kv list --keys-only --limit 20\n  synod kv list jobs/ --count',
    )
    .action(async (prefix: string, options: ListOptions) => {
      const client = await kvClient(options, options.timeout);
      const output = new Output(options.json === true);
      if (options.count) {
        const { count } = await client.list({ prefix, limit: 0 }, stalenessOf(options));
        return output.result(`${count}`, { prefix, count });
      }
      const { keysOnly = false, after = '', limit = Infinity } = options;
      const query = { prefix, after, keysOnly, limit: Math.min(limit, PAGE_KEYS) };
      let printed = 0;
      for await (const entry of client.scan(query, stalenessOf(options))) {
        output.lines([keysOnly ? entry.key : `${entry.key} = ${entry.value}`], entry);
        if (++printed === limit) return;
      }
      if (printed === 0) output.remark('No keys.');
    });
}
