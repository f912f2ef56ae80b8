import { kvClient } from '@synod/cluster/client/connect';
import { SynodError } from '@synod/protocol';
import { usageError, wholeNumber } from '@synod/terminal/options';
import { countWithNoun, Output } from '@synod/terminal/output';
import { type Command, Option } from 'commander';
import { addLeaseCommands } from '../keys/leases.ts';
import { addListCommand } from '../keys/list.ts';
import {
  type KeyOptions,
  parseDuration,
  parseLeaseId,
  stalenessOf,
  withStaleness,
  withStoreOptions,
} from '../keys/options.ts';
import { readInput } from '../keys/read-input.ts';
import { addTransactionCommand } from '../keys/transaction.ts';

export { type KeyOptions, withStoreOptions };

const revision = wholeNumber(0, Number.MAX_SAFE_INTEGER);

/** Adds the commands put, get, list, delete, watch, txn and lease. */
export function addKeyCommands(program: Command): void {
  for (const add of [addPut, addGet, addListCommand, addDelete, addWatch, addTransactionCommand, addLeaseCommands])
    add(program);
}

function addPut(program: Command): void {
  withStoreOptions(
    program.command('put').argument('<key>').argument('<value>', 'the value; "-" reads it from standard input'),
  )
    .description('write a key')
    .option(
      '--if-revision <revision>',
      'write only if the key has this revision; 0: only if it does not exist',
      revision,
    )
    .addOption(
      new Option('--ttl <time>', 'delete the key after this time, such as 30s')
        .argParser(parseDuration)
        .conflicts('lease'),
    )
    .option('--lease <id>', 'delete the key when this lease ends', parseLeaseId)
    .addHelpText(
      'after',
      '\nExamples:\n  synod kv put greeting hello\n  synod kv put greeting hi --if-revision 7\n  synod kv put code 4711 --ttl 5m\n  synod kv put config - < config.json',
    )
    .action(async (key: string, value: string, options: KeyOptions & { ttl?: number; lease?: number }) => {
      const client = await kvClient(options, options.timeout);
      const content = value === '-' ? await readInput() : value;
      const { ttl: ttlMs, lease } = options;
      const lifetime = { ...(ttlMs !== undefined && { ttlMs }), ...(lease !== undefined && { lease }) };
      const done = await client.put(key, content, { ...condition(options), ...lifetime });
      new Output(options.json === true).lines([`${key} written at revision ${done.revision}`], { key, ...done });
    });
}

function addGet(program: Command): void {
  withStaleness(withStoreOptions(program.command('get').argument('<key>')))
    .description('read a key (linearizable)')
    .addHelpText('after', '\nExample:\n  synod kv get greeting')
    .action(async (key: string, options: KeyOptions) => {
      const entry = await (await kvClient(options, options.timeout)).get(key, stalenessOf(options));
      if (!entry) throw new SynodError('KV_KEY_NOT_FOUND', `There is no key "${key}".`);
      new Output(options.json === true).lines([entry.value], { key, ...entry });
    });
}

function addDelete(program: Command): void {
  withStoreOptions(program.command('delete').argument('[key]'))
    .description('delete a key, or all keys with a prefix')
    .addOption(
      new Option('--prefix <prefix>', 'delete all keys with this prefix; "" for all keys').conflicts('ifRevision'),
    )
    .option('--if-revision <revision>', 'delete only if the key has this revision', revision)
    .action(async (key: string | undefined, options: KeyOptions & { prefix?: string }) => {
      const filter = filterOf(key, options.prefix);
      const client = await kvClient(options, options.timeout);
      if ('prefix' in filter) {
        const { deleted } = await client.deletePrefix(filter.prefix);
        return new Output(options.json === true).result(`${countWithNoun(deleted, 'key')} deleted`, {
          ...filter,
          deleted,
        });
      }
      const done = await client.delete(filter.key, condition(options));
      if (done.revision === null) throw new SynodError('KV_KEY_NOT_FOUND', `There is no key "${key}".`);
      new Output(options.json === true).lines([`${key} deleted at revision ${done.revision}`], { key, ...done });
    });
}

function addWatch(program: Command): void {
  withStoreOptions(program.command('watch').argument('[key]'))
    .description('print changes of a key, or of all keys with a prefix, until interrupted')
    .option('--prefix <prefix>', 'watch all keys with this prefix; "" for all keys')
    .option(
      '--after <revision>',
      'print changes after this revision, or after the position of a change; default: only new changes',
      position,
    )
    .addHelpText('after', '\nExamples:\n  synod kv watch greeting\n  synod kv watch --prefix "" --json')
    .action(async (key: string | undefined, options: KeyOptions & { prefix?: string; after?: string }) => {
      const filter = filterOf(key, options.prefix);
      const client = await kvClient(options, options.timeout);
      const { lastValueFrom, tap } = await import('rxjs');
      const output = new Output(options.json === true);
      const changes$ = client.watch(filter, options.after);
      const print = tap((change: { key: string; revision: number; value: string | null }) =>
        output.lines(
          [
            change.value === null
              ? `${change.revision}  ${change.key} deleted`
              : `${change.revision}  ${change.key} = ${change.value}`,
          ],
          change,
        ),
      );
      await lastValueFrom(changes$.pipe(print), { defaultValue: undefined });
    });
}

function filterOf(key: string | undefined, prefix: string | undefined): { key: string } | { prefix: string } {
  if (key !== undefined && prefix === undefined) return { key };
  if (key === undefined && prefix !== undefined) return { prefix };
  throw usageError('Give either a key or --prefix.');
}

/** Parses a watch position or a revision. A position is passed on unchanged, and the store validates it. */
const position = (text: string): string => (/^\d+[-.][\d.-]+$/.test(text) ? text : `${revision(text)}`);

const condition = ({ ifRevision }: KeyOptions) => (ifRevision === undefined ? {} : { expected: ifRevision });
