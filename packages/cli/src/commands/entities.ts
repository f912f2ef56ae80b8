import { collectRepeated, parseDirectory, parseFilePath, parseName, wholeNumber } from '@synod/terminal/options';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { parseDuration } from '../keys/options.ts';

const EXIT_HELP = `
Exit status:
  0  success
  1  the store refused or failed, or some entities or messages could not be changed
  2  invalid input: flags, arguments, a module or a file
  3  incomplete: stopped by Ctrl-C, entities left to the app, or an unknown outcome`;

const count = wholeNumber(1, Number.MAX_SAFE_INTEGER);

/** Parses `NAME=VALUE`. The value is text unless it is a number, a boolean, null or quoted text in JSON. */
function parseCondition(text: string, before: object = {}): object {
  const [, name, value = ''] = /^([^=]+)=(.*)$/s.exec(text) ?? [];
  if (!name) throw new InvalidArgumentError('Expected a field and its value, such as country=UK.');
  if (Object.hasOwn(before, name)) throw new InvalidArgumentError('Expected each field only once.');
  try {
    return { ...before, [name]: /^[[{]/.test(value) ? value : JSON.parse(value) };
  } catch {
    return { ...before, [name]: value };
  }
}

function parseMoment(text: string): number {
  const time = /^\d{4}-\d\d-\d\d/.test(text) ? Date.parse(text) : Date.now() - parseDuration(text);
  if (Number.isNaN(time)) throw new InvalidArgumentError('Expected a date such as 2026-03-01 or 2026-03-01T12:00Z.');
  return time;
}

/** Parses the type of an event, or a whole event in JSON. */
function parseEvent(text: string): unknown {
  if (!/^\s*[[{"']|^$/.test(text)) return { type: text };
  try {
    return JSON.parse(text);
  } catch {
    throw new InvalidArgumentError('Expected a type such as PAY, or JSON such as {"type":"PAY","amount":40}.');
  }
}

function parseCaller(text: string): unknown {
  try {
    const caller: unknown = JSON.parse(text);
    if (caller !== null) return caller;
  } catch {
    // The message below covers both cases.
  }
  throw new InvalidArgumentError('Expected JSON such as {"id":"max","role":"manager"}.');
}

const callerOption = (): Option =>
  new Option('--caller <json>', 'the caller as JSON, for guards that read its fields with callerOf')
    .argParser(parseCaller)
    .conflicts('by');

const addCommand = (parent: Command, name: string, about: string, examples: readonly string[]): Command =>
  parent
    .command(name)
    .description(about)
    .optionsGroup('Store:')
    .option('--postgres <url>', 'the database (default: the variable DATABASE_URL)')
    .option('--schema <name>', 'the schema in PostgreSQL (default: synod)')
    .addOption(
      new Option('--data <directory>', 'the data directory of a stopped app with the local store')
        .argParser(parseDirectory)
        .conflicts(['postgres', 'schema']),
    )
    .optionsGroup('Options:')
    .option('--json', 'print JSON')
    .addHelpText(
      'after',
      `\nExamples:\n${examples.map((each) => `  synod entities ${name} ${each}\n`).join('')}${EXIT_HELP}`,
    );

const TROUBLES = ['parked', 'stranded', 'failed', 'retrying', 'overdue'];

const withFilters = (command: Command): Command =>
  command
    .optionsGroup('Filters (a time is a date such as 2026-03-01, or an age such as 7d):')
    .option('--state <path>', 'in this state, such as paying.card')
    .addOption(new Option('--trouble <trouble>', 'with this trouble').choices(TROUBLES))
    .option('--where <field=value>', 'with this value of a field; may be repeated', parseCondition)
    .option('--machine-version <number>', 'stored by this version of the machine', count)
    .option('--updated-before <time>', 'last changed before this time', parseMoment)
    .option('--updated-after <time>', 'last changed after this time', parseMoment)
    .option('--entered-before <time>', 'in its state since before this time', parseMoment);

const KIND = 'the option name of entities(), such as order';
const LIMIT = ['--limit <count>', 'list at most this many (default: 100 at a terminal, otherwise all)', count] as const;
const REDACT = ['--redact <name>', 'also hide the fields with this name; may be repeated', collectRepeated] as const;
const BY = ['--by <name>', 'the caller that the history records (default: your user name)'] as const;

/** Adds `synod entities` and its subcommands. */
export function addEntitiesCommand(program: Command): void {
  const entities = program
    .command('entities')
    .description('see, repair, back up and move the entities in PostgreSQL or in a stopped local store')
    .addHelpText('after', '\nThe command owns no shard, and runs no action, promise or timer of a machine.');
  addCommand(entities, 'summary', 'count the entities in trouble, and the dead letters', ['--data data', 'order'])
    .argument('[kind]', `${KIND} (default: all kinds)`)
    .action(async (kind, flags) => (await import('../entities/summary.ts')).runSummary(kind, flags));

  const list = addCommand(entities, 'list', 'list the entities of a kind, or count all kinds by state', [
    '--data data',
    'order --status parked',
    'order --trouble retrying',
    'order --state review --entered-before 7d --where country=UK',
  ])
    .argument('[kind]', KIND)
    .option(...LIMIT);
  withFilters(list)
    .addOption(new Option('--status <status>', 'with this status').choices(['active', 'done', 'parked']))
    .action(async (kind, flags) => (await import('../entities/list.ts')).runList(kind, flags));

  addCommand(entities, 'show', 'show the state, pending work and history of an entity', ['order 17'])
    .argument('<kind>', KIND)
    .argument('<id>', 'the id of the entity')
    .option('--last <count>', 'number of history records', count, 20)
    .option(...REDACT)
    .action(async (kind, id, flags) => (await import('../entities/show.ts')).runShow(kind, id, flags));

  const resume = addCommand(entities, 'resume', 'let parked entities run again', [
    'order 17',
    'order --all --state paying',
    `order 17 --event '{"type":"SET_EMAIL","email":"ann@example.com"}'`,
  ])
    .argument('<kind>', KIND)
    .argument('[id]', 'the id of one entity')
    .option('--all', 'resume all parked entities that pass the filters')
    .option('--discard-results', 'call promises again instead of using their kept results')
    .option('--event <event>', 'an event that goes before all other work, as its type or in JSON', parseEvent)
    .option(...BY)
    .addOption(callerOption());
  withFilters(resume).action(async (kind, id, flags) =>
    (await import('../entities/repair.ts')).runResume(kind, id, flags),
  );

  addCommand(entities, 'migrate', 'store the migrations and new fields of a kind; this rules out a rollback', [
    './order.ts#orderOptions',
  ])
    .argument('<module>', 'FILE#EXPORT with the options of entities(): { name, machine, version, migrate, ... }')
    .option(...BY)
    .action(async (module, flags) => (await import('../entities/repair.ts')).runMigrate(module, flags));
  addSendCommand(entities);
  addKeptCommands(entities);
  addEraseCommand(entities);
  addTransferCommands(entities);
}

function addSendCommand(entities: Command): void {
  const about = 'queue an event for one entity or many; the app delivers it, and keeps it if it is not taken';
  const send = addCommand(entities, 'send', about, [
    'order 17 CANCEL',
    `order 17 '{"type":"REFUND","amount":40}' --key refund-17`,
    `order 17 APPROVE --caller '{"id":"max","role":"manager"}'`,
    'order --all CANCEL --state review --key cancel-reviews',
  ])
    .usage('[options] <kind> <id | --all> <event>')
    .argument('<kind>', KIND)
    .argument('[id]', 'the id of one entity')
    .argument('[event]', 'the type of the event, or the whole event in JSON')
    .option('--all', 'send to all unfinished entities that pass the filters')
    .option('--key <key>', 'an idempotency key, with which the command can be repeated safely')
    .option(...BY)
    .addOption(callerOption());
  withFilters(send).action(async (kind, first, second, flags) => {
    const [id, event] = second === undefined && flags.all ? [undefined, first] : [first, second];
    if (event === undefined) throw new InvalidArgumentError("missing required argument 'event'");
    return (await import('../entities/send.ts')).runSend(kind, id, parseEvent(event) as { type: string }, flags);
  });
  // This flag is no filter here.
  const version = send.options.find(({ long }) => long === '--machine-version') as Option;
  version.helpGroup('Options:').description =
    'the version that the event is written for; needed if migrations convert it';
}

function addKeptCommands(entities: Command): void {
  addCommand(entities, 'kept', 'list the rejected messages that their senders have not handled', ['order'])
    .argument('<kind>', 'the kind of the senders')
    .option(...LIMIT)
    .option(...REDACT)
    .option('--resent', 'list the resent messages that still wait for their receivers')
    .action(async (kind, flags) => (await import('../entities/kept.ts')).runKept(kind, flags));

  const about = { resend: 'send kept messages again', drop: 'delete kept messages without telling their senders' };
  for (const call of ['resend', 'drop'] as const)
    addCommand(entities, call, about[call], ['order 5d41402a-bc4b2a76b9719d911017c592'])
      .argument('<kind>', 'the kind of the senders')
      .argument('<keys...>', 'keys from "synod entities kept"')
      .action(async (kind, keys, flags) =>
        (await import('../entities/kept.ts')).runKeptChange(call, kind, keys, flags),
      );
}

function addEraseCommand(entities: Command): void {
  addCommand(entities, 'erase', 'erase fields of one entity and of its history; this cannot be undone', [
    'order 17 email customer.name',
  ])
    .argument('<kind>', KIND)
    .argument('<id>', 'the id of the entity')
    .argument('<fields...>', 'the names or paths of the fields; one that is found nowhere gives status 1')
    .addOption(
      new Option(
        '--copies <action>',
        'what to do with an erased text in other fields; default: change nothing, and name them',
      ).choices(['erase', 'keep']),
    )
    .option(...BY)
    .action(async (kind, id, fields, flags) =>
      (await import('../entities/erase.ts')).runErase(kind, id, fields, flags),
    );
}

function addTransferCommands(entities: Command): void {
  addCommand(entities, 'export', 'save all kinds as they are at one moment; the file is not redacted', [
    'shop.jsonl.gz --data data',
  ])
    .argument('<file>', 'the file to write, with gzip if it ends in .gz; "-" is standard output', parseFilePath)
    .option('--overwrite', 'replace an earlier export')
    .action(async (file, flags) => (await import('../entities/transfer.ts')).runExport(file, flags));

  addCommand(entities, 'import', 'fill an empty store from an export, whole or not at all', [
    'shop.jsonl.gz --postgres postgres://localhost/shop',
    'shop.jsonl.gz --data restored --node main --cluster shop',
  ])
    .argument('<file>', 'an export; "-" is standard input', parseFilePath)
    .option('--node <name>', "for a new data directory: the app's option node of createSystem", parseName)
    .option('--cluster <name>', "for a new data directory: the app's option cluster of createLmdbStorage", parseName)
    .action(async (file, flags) => (await import('../entities/transfer.ts')).runImport(file, flags));
}
