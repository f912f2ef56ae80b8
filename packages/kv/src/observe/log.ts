import { isSynodError } from '@synod/protocol';
import { type Clock, systemClock } from '@synod/runtime';
import { printable } from '@synod/runtime/internal/wire/node';
import { checkOptions, isError } from '@synod/statechart/internal';

/** From the least to the most severe. */
export const KV_LOG_LEVELS = ['info', 'warning', 'error'] as const;
export const KV_LOG_FORMATS = ['json', 'text'] as const;

type Level = (typeof KV_LOG_LEVELS)[number];

/** A logged event of a node. The log entries of `createSystem` fit this type. */
export interface KvLogEntry {
  readonly level: Level;
  /** Stable, for example `LEADER_CHANGED`. */
  readonly code: string;
  readonly text: string;
  /** How often it has happened. */
  readonly count?: number;
  readonly shard?: number | undefined;
  /** The thrown error. Only its stack frames are written: its message and its fields may quote anything. */
  readonly error?: unknown;
}

export type KvLog = (entry: KvLogEntry) => void;

export interface KvLogOptions {
  readonly node: string;
  /** Default: `text` if `stream` is a terminal, otherwise `json`. */
  readonly format?: (typeof KV_LOG_FORMATS)[number] | undefined;
  /** The least level that is written. Default `info`. */
  readonly level?: Level | undefined;
  /** Default: standard error. */
  readonly stream?: { readonly isTTY?: boolean; write(line: string): unknown };
  readonly clock?: Clock;
}

/** Maximum number of lines per code and shard within `WINDOW_MS`. Further lines are only counted. */
const BURST = 10;
const WINDOW_MS = 5_000;

/** Texts are truncated, because they may come from another program. */
const LONGEST_TEXT = 2_000;

interface Window {
  readonly until: number;
  written: number;
  folded: number;
  last: KvLogEntry;
}

/**
 * Creates a log that writes one line for each entry.
 * It serves as the option `log` of `createSystem` and `createKvServer`.
 */
export function createKvLog(options: KvLogOptions): KvLog {
  checkOptions('createKvLog', options, 'node level format stream clock');
  const { node, level = 'info', stream = process.stderr, clock = systemClock } = options;
  const { format = stream.isTTY ? 'text' : 'json' } = options;
  const windows = new Map<string, Window>();

  const write = (entry: KvLogEntry, folded?: number) => {
    const line = lineOf(entry, node, clock.wall?.() ?? Date.now(), folded);
    stream.write(`${format === 'json' ? JSON.stringify(line) : textOf(line)}\n`);
  };
  const fold = (window: Window, entry: KvLogEntry) => {
    window.last = entry;
    if (window.folded++ === 0) clock.setTimer(() => write(window.last, window.folded), window.until - clock.now());
  };

  return (entry) => {
    if (KV_LOG_LEVELS.indexOf(entry.level) < KV_LOG_LEVELS.indexOf(level)) return;
    const key = `${entry.code} ${entry.shard}`;
    const now = clock.now();
    let window = windows.get(key);
    if (!window || window.until <= now) {
      window = { until: now + WINDOW_MS, written: 0, folded: 0, last: entry };
      windows.set(key, window);
    }
    if (window.written++ < BURST) write(entry);
    else fold(window, entry);
  };
}

function lineOf({ level, code, text, count = 1, shard, error }: KvLogEntry, node: string, at: number, folded?: number) {
  return {
    time: new Date(at).toISOString(),
    level,
    node,
    code,
    shard,
    message: printable(text, LONGEST_TEXT),
    count: count > 1 ? count : undefined,
    folded,
    stack: stackOf(error),
  };
}

function stackOf(error: unknown): string[] | undefined {
  if (!isError(error) || isSynodError(error)) return undefined;
  const places = error.stack?.replace(error.message, '').match(/(?<=^ +at ).*/gm);
  return places?.map((place) => printable(place));
}

function textOf({ time, level, node, code, shard, message, count, folded, stack = [] }: ReturnType<typeof lineOf>) {
  const where = shard === undefined ? node : `${node} shard ${shard}`;
  const times = count === undefined ? '' : ` (${count} times)`;
  const others = folded === undefined ? '' : ` (the last of ${folded} such lines)`;
  const first = `${time} ${level.toUpperCase().padEnd(7)} ${where} ${code}: ${message}${times}${others}`;
  return [first, ...stack].join('\n    at ');
}
