import { styleText } from 'node:util';
import { isSynodError, SynodError } from '@synod/protocol';
import { withCommas } from '@synod/protocol/internal/trace';
import { describeError } from '@synod/statechart/internal';
import { forTerminal } from './escape.ts';
import { writeErr, writeResult } from './stdout.ts';

/** Exit codes. Scripts rely on them. */
export const EXIT = {
  ok: 0,
  /** The operation failed and had no effect: no such key, revision mismatch, node already down. */
  failed: 1,
  /** Invalid flag, argument or directory. */
  usage: 2,
  /** Timeout, or the operation may have taken effect. */
  unknown: 3,
  /** The cluster is not running or does not respond. */
  unreachable: 4,
  /** A bug in Synod: `EX_SOFTWARE` of sysexits.h. It is distinct from every result of a check. */
  internal: 70,
} as const;

export const EXIT_HELP = `
Exit status:
  0  success
  1  failed without any effect (no such key, revision mismatch, node already down)
  2  invalid input: flags, arguments, keys, a port in use, the data directory of another cluster
  3  timeout or unknown outcome: the operation may have taken effect
  4  the cluster is not running or does not respond`;

/**
 * Returns the help text on the exit statuses of commands that return a verdict, such as `check` and `sim`. `violated`
 * describes status 1.
 */
export const verdictHelp = (violated = 'a property is violated'): string => `
Exit status:
  0  no problem found
  1  ${violated}
  2  invalid input: flags, arguments, files, or a model that contradicts itself
  3  incomplete: stopped at a bound or by Ctrl-C, or there was nothing to check`;

const USAGE = new Set([
  'USAGE',
  'CHECK_OPTIONS',
  'MODEL_INVALID',
  'PROTOCOL_IMPURE',
  'PROPERTY_FAILED',
  'MODULE_NOT_FOUND',
  'MODULE_INVALID',
  'MODULE_THREW',
  'EXPORT_NOT_FOUND',
  'NOT_A_MACHINE',
  'MACHINE_V4',
  'MACHINE_V6',
  'MACHINE_SCXML',
  'FACTORY_FAILED',
  'DOM_MISSING',
  'OBJECT_FAILED',
  'XSTATE_TOO_OLD',
  'POSTGRES_DRIVER_MISSING',
  'POSTGRES_NOT_STARTED',
  'PROPERTY_INVALID',
  'PROPERTY_THREW',
  'PROPERTY_UNKNOWN_STATE',
  'PROPERTY_REPLAY_INVALID',
  'SCHEMA_INVALID',
  'SCHEMA_ASYNC',
  'SCHEMA_FAILED',
  'SCHEMA_OPAQUE',
  'CASES_EXIST',
  'RECORDING_UNFIT',
  'PAYLOAD_UNKNOWN',
  'PAYLOAD_INVALID',
  'PAYLOAD_REFUSED',
  'CONTEXT_GROWS',
  'VALUE_UNWRITABLE',
  'START_INVALID',
  'COVERAGE_UNKNOWN',
  'BOUNDS_INVALID',
  'ROLE_UNKNOWN',
  'MODEL_UNKNOWN',
  'MODEL_SIZE',
  'CLUSTER_SHARED_NODE',
  'CLUSTER_SLOW_DISKS',
  'SPECIFICATION_NOT_FOUND',
  'SIMULATION_INVALID',
  'SCHEDULE_INVALID',
  'FAULT_UNKNOWN',
  'SEEDS_INVALID',
  'REPLAY_INVALID',
  'RECORD_VERSION',
  'REPLAY_VERSION',
  'REPLAY_PROTOCOL',
  'COUNTEREXAMPLE_INVALID',
  'TRACE_INVALID',
  'TRACE_VERSION',
  'TRACE_INCOMPLETE',
  'MAPPING_INVALID',
  'NOTHING_JUDGED',
  'RUN_FILE_UNKNOWN',
  'HISTORY_INVALID',
  'EXPORT_EMPTY',
  'EXPORT_UNKNOWN',
  'EXPORT_NO_CHART',
  'EXPORT_SEVERAL_CHARTS',
  'EXPORT_TOO_LONG',
  'EXPORT_CLOCKS',
  'SHAPE_UNREADABLE',
  'SHAPE_MODULE_INVALID',
  'FILE_UNREADABLE',
  'FILE_UNWRITABLE',
  'FILE_EXISTS',
  'ENTITY_INVALID',
  'ENTITY_EXPORT_INVALID',
  'ENTITY_EXPORT_VERSION',
  'POSTGRES_INVALID',
  'KV_BACKUP_INVALID',
  'KV_BACKUP_VERSION',
  'KV_KEY_INVALID',
  'KV_VALUE_INVALID',
  'KV_VALUE_TOO_LARGE',
  'KV_ENDPOINT_INVALID',
  'KV_REQUEST_INVALID',
  'KV_QUERY_INVALID',
  'KV_POSITION_INVALID',
  'KV_TRANSACTION_TOO_LARGE',
  'KV_SHARDS_MISMATCH',
  'KV_NODE_UNKNOWN',
  'KV_MOVE_INVALID',
  'LISTEN_FAILED',
  'OPTION_UNKNOWN',
  'NATS_OPTIONS',
  'TASK_TOO_LARGE',
  'NODE_UNKNOWN',
  'NODES_CHANGED',
  'FAULT_INVALID',
  'PARTITION_INVALID',
  'CLUSTER_AMBIGUOUS',
  'CLUSTER_KIND',
  'REQUEST_UNKNOWN',
  'STORAGE_FOREIGN',
  'DATA_DIRECTORY_UNUSABLE',
  'DATA_DIRECTORY_CORRUPT',
  'DATA_DIRECTORY_NOT_EMPTY',
]);
const INTERNAL = new Set(['INTERNAL', 'VALIDATOR_FAILED']);
const UNKNOWN = new Set([
  'CHECK_INCOMPLETE',
  'KV_TIMEOUT',
  'SIMULATION_ABORTED',
  'TASK_FATAL',
  'TASK_INVALID',
  'RESULT_INVALID',
]);
const UNREACHABLE = new Set([
  'CLUSTER_NOT_RUNNING',
  'CLUSTER_STARTING',
  'CLUSTER_STOPPING',
  'KV_UNREACHABLE',
  'KV_NO_LEADER',
  'NO_MAJORITY',
  'KV_NO_MAJORITY',
  'NATS_UNREACHABLE',
  'NATS_TLS',
  'NATS_REFUSED',
  'NATS_PERMISSION',
  'NATS_JETSTREAM',
]);

/** The exit status for an error. */
export function exitCode(error: unknown): number {
  if (!isSynodError(error) || INTERNAL.has(error.code)) return EXIT.internal;
  if (!error.definite || UNKNOWN.has(error.code)) return EXIT.unknown;
  if (UNREACHABLE.has(error.code)) return EXIT.unreachable;
  return USAGE.has(error.code) || /^(PORT|HOST|ADAPTER)_/.test(error.code) ? EXIT.usage : EXIT.failed;
}

/** JSON has no BigInt, so that becomes a string of its digits. */
export const toJson = (value: unknown): string =>
  JSON.stringify(value, (_, part) => (typeof part === 'bigint' ? String(part) : part));

/** The output of a command: text, or with `--json` one JSON value per line. */
export class Output {
  readonly isJson: boolean;

  constructor(json: boolean) {
    this.isJson = json;
  }

  /** Writes a command's result to stdout: `json` with `--json`, otherwise `text`. */
  result(text: string, json: unknown): void {
    writeResult(`${this.isJson ? toJson(json) : text}\n`);
  }

  /**
   * Writes result lines that contain user keys or values. At a terminal, line feeds and colour codes within a line
   * are escaped, so that one key cannot look like two.
   */
  lines(lines: readonly string[], json: unknown): void {
    this.result((process.stdout.isTTY ? forTerminal(lines) : lines).join('\n'), json);
  }

  /** Writes progress and remarks to stderr; nothing with `--json`. */
  remark(text: string): void {
    if (!this.isJson) writeErr(`${text}\n`);
  }

  /** Writes an error to stderr. */
  error(error: unknown): void {
    const { code, message, definite, docs } = isSynodError(error)
      ? error
      : new SynodError('INTERNAL', describeError(error), { definite: false });
    // Off a terminal, keep the hint on the error's line, because scripts read errors by line. Usage errors need no
    // hint: they point to --help.
    const more =
      code === 'USAGE' ? '' : `${process.stderr.isTTY ? '\n' : ' '}${paint('dim', `More: synod explain ${code}`)}`;
    const text = `${paint('red', 'error')} ${code}: ${forTerminal(message)}${more}`;
    const json = { error: { code, message, definite, docs } };
    writeErr(`${this.isJson ? toJson(json) : text}\n`);
  }
}

type Style = 'red' | 'green' | 'yellow' | 'bold' | 'dim';

/** Colours text if `stream` supports it. Respects NO_COLOR and FORCE_COLOR. */
export const paint = (style: Style, text: string, stream: NodeJS.WriteStream = process.stderr): string =>
  styleText(style, text, { stream });

/** Aligns rows into columns. `style` picks the style of a row. */
export function formatTable(
  cells: readonly (readonly string[])[],
  style: (row: readonly string[]) => Style | undefined,
): string {
  const rows = forTerminal(cells);
  const widths = (rows[0] ?? []).map((_, column) => Math.max(...rows.map((row) => row[column]?.length ?? 0)));
  const lines = rows.map((row) => {
    const line = row
      .map((cell, column) => cell.padEnd(widths[column] ?? 0))
      .join('  ')
      .trimEnd();
    const chosen = style(row);
    return chosen ? paint(chosen, line, process.stdout) : line;
  });
  return lines.join('\n');
}

/** A result line with a check mark or a cross. */
export const successLine = (text: string): string => `${paint('green', '✓', process.stdout)} ${text}`;
export const failureLine = (text: string): string => `${paint('red', '✗', process.stdout)} ${text}`;

/** Rounds a number and adds thousands separators. */
export const formatCount = (value: number): string => withCommas(Math.round(value));

/** Formats a count with its noun: `1 test`, `1,200 tests`. */
export const countWithNoun = (value: number, noun: string): string =>
  `${formatCount(value)} ${noun}${value === 1 ? '' : 's'}`;

/** Spells a path with `/`, which every system and shell accepts. */
export const withSlashes = (path: string): string => (process.platform === 'win32' ? path.replaceAll('\\', '/') : path);

/** Quotes a path or a name for a command that people copy into a shell. */
export function shellQuote(text: string): string {
  const word = forTerminal(withSlashes(text));
  return /^[\w./#,:@=-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}
