import { judgeConsistency } from '@synod/checker/history';
import type { ConsistencyLevel } from '@synod/checker/internal/history';
import { forTerminal } from '@synod/terminal/escape';
import { usageError } from '@synod/terminal/options';
import { EXIT, type Output } from '@synod/terminal/output';
import { createStatusLine } from '@synod/terminal/progress';
import { EdnReader } from './edn.ts';
import { readAnyHistory } from './read.ts';
import { historyReport, historySummary } from './report.ts';
import { keyedRegisters } from './subject.ts';

export interface HistoryOptions {
  readonly require: ConsistencyLevel;
  readonly initial?: string;
  readonly within?: number;
  readonly maxSeconds: number;
  readonly json?: boolean;
}

const EXITS = { yes: EXIT.ok, no: EXIT.failed, unknown: EXIT.unknown } as const;

/** Judges the history in a file at all levels. Returns the exit code. */
export async function judgeFile(path: string, options: HistoryOptions, output: Output): Promise<number> {
  const { within, maxSeconds } = options;
  const subject = await readAnyHistory(path, options.initial === undefined ? undefined : parseInitial(options.initial));
  const { operations, register, isTimed, notes: _, ...known } = subject;
  if (within && !isTimed) throw usageError(`${path} has no times; give --within 0, or a history with times.`);
  const status = createStatusLine(output);
  const hasKeys = operations.some(({ input }) => input.key !== undefined);
  const levels = judgeConsistency(hasKeys ? keyedRegisters(register) : register, operations, {
    ...known,
    ...(within !== undefined && { withinMs: within }),
    maxSeconds,
    maxStates: Number.MAX_SAFE_INTEGER,
    onLevel: (level) => status.update(`judging ${path}: ${level} …`),
  });
  status.stop();
  const summary = historySummary(subject);
  output.result(historyReport(forTerminal(summary), forTerminal(levels)), { ...summary, levels });
  if (levels.eventual.verdict === 'unknown' && levels.eventual.why.includes('Without a time limit'))
    output.remark('\n--within sets a time limit for eventual consistency.');
  return EXITS[levels[options.require].verdict];
}

function parseInitial(text: string): unknown {
  try {
    return text === '' ? text : new EdnReader(text).value();
  } catch {
    throw usageError(`--initial ${text} is not EDN; write the value as the history does, such as 0 or nil.`);
  }
}
