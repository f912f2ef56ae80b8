import type { KeyAccess } from '@synod/checker/internal/history';
import { inFile, readText } from '@synod/files/internal';
import { FILE_LIMITS, formatOf, linesOf } from '@synod/files/internal/text';
import { SynodError } from '@synod/protocol';
import { usageError } from '@synod/terminal/options';
import { parseHistory, type RecordedOperation, recordsOfType, type TortureHistory } from '@synod/torture/history';
import { kvObject, type RegisterInput, toRegisterOperation } from '@synod/torture/judge';
import { parseJepsenEntries } from './entries.ts';
import { historyOfJepsen } from './jepsen.ts';
import type { ParsedHistory } from './subject.ts';

const WANTED = "give a history of synod torture kv, or Jepsen's history.edn, its JSON, history.txt or jepsen.log";

/**
 * Reads a history in any format, from a file or, for `-`, from standard input. `initial` is what keys hold at first.
 * @throws SynodError `HISTORY_INVALID`, `FILE_UNREADABLE`, `USAGE`.
 */
export async function readAnyHistory(file: string, initial?: unknown): Promise<ParsedHistory> {
  const path = file === '-' ? 'standard input' : file;
  const text = file === '-' ? await readInput(path) : readText(path, FILE_LIMITS.run);
  const format = formatOf(text);
  if (format && format.name !== 'history')
    throw new SynodError('HISTORY_INVALID', `${path} is a ${format.name}, not a history; ${format.use}.`);
  if (format && initial !== undefined)
    throw usageError('The store of synod torture is empty at first; leave out --initial.');
  const subject = format
    ? historyOfTorture(parseHistory(text.split('\n'), path))
    : inFile(path, () => historyOfJepsen(parseJepsenEntries(text), initial));
  if (subject.operations.length > 0) return subject;
  throw new SynodError(
    'HISTORY_INVALID',
    `${path} ${text.trim() === '' ? 'is empty' : 'has no operations of clients'}; ${WANTED}.`,
  );
}

async function readInput(name: string): Promise<string> {
  const lines: string[] = [];
  for await (const line of linesOf(name, process.stdin, FILE_LIMITS.run)) lines.push(line);
  return lines.join('\n');
}

const historyOfTorture = (history: TortureHistory): ParsedHistory => ({
  operations: (recordsOfType(history, 'operation') as RecordedOperation[]).map(toRegisterOperation),
  register: kvObject,
  memory: { initial: 'absent', access },
  isTimed: true,
  settledAt: recordsOfType(history, 'fault').reduce(
    (last, { until = history.header.lengthMs }) => Math.max(last, until),
    0,
  ),
});

function access(input: RegisterInput, output: unknown): KeyAccess | undefined {
  const { type, key } = input;
  if (type === 'get' || output === 'absent') return { kind: 'read', key, value: output };
  return output === 'mismatch' ? undefined : { kind: 'write', key, value: 'value' in input ? input.value : 'absent' };
}
