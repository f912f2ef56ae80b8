import { type ParseArgsConfig, parseArgs } from 'node:util';

interface Option {
  readonly type: 'boolean' | 'string';
  readonly multiple?: boolean;
  readonly default?: string | boolean;
  /** The option's usage text. Options without one are internal: the bench passes them to its child processes. */
  readonly about?: string;
  /** The allowed values, or a placeholder for them. */
  readonly is?: readonly string[] | 'NUMBER' | 'NAME' | 'FILE';
}

export interface BenchUsage<T extends Readonly<Record<string, Option>>> {
  readonly name: string;
  /** One sentence about what the bench measures. */
  readonly about: string;
  readonly options: T;
}

type Asked<T extends NonNullable<ParseArgsConfig['options']>> = { readonly args: string[]; readonly options: T };
type Values<T extends NonNullable<ParseArgsConfig['options']>> = ReturnType<typeof parseArgs<Asked<T>>>['values'];

/** The text to print before exiting, and the exit code. */
interface Ending {
  readonly text: string;
  readonly status: 0 | 2;
}

/** Parses the options of this process. Exits after `--help`, and with status 2 for an invalid option. */
export function parseArgumentsOrExit<T extends Readonly<Record<string, Option>>>(usage: BenchUsage<T>): Values<T> {
  const read = readArguments(usage, process.argv.slice(2));
  if ('values' in read) return read.values;
  (read.status === 0 ? process.stdout : process.stderr).write(read.text);
  process.exit(read.status);
}

/** Like `parseArgumentsOrExit`, but returns the text and the status instead of exiting. */
export function readArguments<T extends Readonly<Record<string, Option>>>(
  usage: BenchUsage<T>,
  args: readonly string[],
): { readonly values: Values<T> } | Ending {
  if (args.some((arg) => arg === '--help' || arg === '-h')) return { text: usageText(usage), status: 0 };
  try {
    const { values } = parseArgs<Asked<T>>({ args: [...args], options: usage.options });
    for (const [name, value] of Object.entries(values)) refuseUnfit(name, usage.options[name]?.is, value);
    return { values };
  } catch (error) {
    const [what = ''] = (error as Error).message.split(/[.\n]/);
    return { text: `${what}; see npm run bench -- ${usage.name} --help.\n`, status: 2 };
  }
}

function refuseUnfit(name: string, is: Option['is'], value: unknown): void {
  if (value === undefined || is === undefined) return;
  if (is === 'NUMBER' && !/^\d+(\.\d+)?$/.test(String(value))) throw new Error(`--${name} requires a number`);
  if (typeof is === 'object' && ![value].flat().every((each) => is.includes(String(each))))
    throw new Error(`--${name} must be one of ${is.join(', ')}`);
}

/** Exits with status 2 unless `text` is a whole number of at least `min`. */
export function wholeNumberOrExit(bench: string, option: string, text: string, min: number): number {
  if (Number.isInteger(Number(text)) && Number(text) >= min) return Number(text);
  process.stderr.write(
    `--${option} requires a whole number of at least ${min}; see npm run bench -- ${bench} --help.\n`,
  );
  process.exit(2);
}

/** Up to this many values are listed beside the option; more are listed after its description. */
const MOST_IN_LINE = 6;

function usageText({ name, about, options }: BenchUsage<Readonly<Record<string, Option>>>): string {
  const rows = Object.entries(options).flatMap(([option, { type, is, about: words, default: usual }]) => {
    if (words === undefined) return [];
    const choices = typeof is === 'object' ? is : [];
    const value = typeof is === 'string' ? is : choices.length > MOST_IN_LINE ? 'NAME' : choices.join('|') || 'TEXT';
    const list = choices.length > MOST_IN_LINE ? `: ${choices.join(', ')}` : '';
    const otherwise = typeof usual === 'string' ? ` (default: ${usual})` : '';
    return [[`--${option}${type === 'boolean' ? '' : ` ${value}`}`, `${words}${list}${otherwise}`] as const];
  });
  const width = Math.max(...rows.map(([option]) => option.length));
  const lines = rows.map(([option, words]) => `  ${option.padEnd(width)}  ${words}\n`);
  return `Usage: npm run bench -- ${name} [options]\n\n${about}\n\nOptions:\n${lines.join('')}`;
}

/** The option that every bench has. */
export const JSON_OPTION = { type: 'boolean', default: false, about: 'print JSON' } as const;
