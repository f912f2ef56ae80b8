import { kvClient } from '@synod/cluster/client/connect';
import type { KvResult, KvTransaction } from '@synod/kv/client';
import { usageError } from '@synod/terminal/options';
import { EXIT, Output } from '@synod/terminal/output';
import type { Command } from 'commander';
import { type KeyOptions, withStoreOptions } from './options.ts';
import { readInput } from './read-input.ts';

const HELP = `
If all compares hold, the operations of "success" are done.
Otherwise those of "failure" are done, and the exit status is 1.

Example:
  synod kv txn - <<'END'
  {
    "compare": [{ "key": "owner", "exists": false }],
    "success": [
      { "type": "put", "key": "owner", "value": "ada" },
      { "type": "delete", "key": "vacant" }
    ],
    "failure": [{ "type": "get", "key": "owner" }]
  }
  END`;

const CODE = 'KV_REQUEST_INVALID';

async function read(file: string): Promise<unknown> {
  if (file !== '-')
    return (await import('@synod/files/internal')).readJson(file, 'transaction', CODE, (value) => value);
  const { JSON_DEPTHS, parseJson, plainChunks } = await import('@synod/files/internal/text');
  const text = await readInput(plainChunks('standard input', process.stdin) as AsyncIterable<Buffer>);
  return parseJson(text.replace(/^\uFEFF/, ''), 'The transaction', CODE, JSON_DEPTHS.settings);
}

function describe(result: KvResult): string {
  const { key } = result;
  if (result.type === 'put') return `${key} written at revision ${result.revision}`;
  if (result.type === 'get' && result.entry) return `${key} = ${result.entry.value}`;
  if (result.type === 'delete' && result.revision !== null) return `${key} deleted at revision ${result.revision}`;
  return `${key} does not exist`;
}

export function addTransactionCommand(program: Command): void {
  withStoreOptions(
    program.command('txn').argument('<file>', 'the transaction as JSON; "-" reads it from standard input'),
  )
    .description('compare several keys, then read, write or delete several, all at one moment')
    .addHelpText('after', HELP)
    .action(async (file: string, options: KeyOptions) => {
      const transaction = await read(file);
      if (typeof transaction !== 'object' || transaction === null || Array.isArray(transaction))
        throw usageError(
          'A transaction is an object with "compare", "success" and "failure"; "synod txn --help" shows one.',
        );
      const done = await (await kvClient(options, options.timeout)).transact(transaction as KvTransaction);
      const verdict = done.succeeded ? 'All compares held.' : 'A compare did not hold.';
      new Output(options.json === true).lines([verdict, ...done.results.map(describe)], done);
      if (!done.succeeded) process.exitCode = EXIT.failed;
    });
}
