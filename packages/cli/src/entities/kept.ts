import { keptKeysOf, keptMessagesOf, openKind, readKept, type StoredKind } from '@synod/entities/internal/operator';
import { isSynodError } from '@synod/protocol';
import { truncateText } from '@synod/protocol/internal/trace';
import { countWithNoun, EXIT, Output } from '@synod/terminal/output';
import { writeOut } from '@synod/terminal/stdout';
import { type StoreFlags, withStore } from './store.ts';
import { checkRedactFlag, fieldsText, printWarning, TERMINAL_LIMIT, tableText, timeText } from './text.ts';

type KeptFlags = StoreFlags & Readonly<{ limit?: number; redact?: readonly string[]; resent?: boolean }>;

export function runKept(name: string, { resent = false, ...flags }: KeptFlags): Promise<void> {
  const { json = false, redact = [], limit = process.stdout.isTTY && !json ? TERMINAL_LIMIT : Infinity } = flags;
  checkRedactFlag(flags);
  const list = async (kind: StoredKind) => {
    const keys = await keptKeysOf(kind, { resent });
    const rows = [['KEY', resent ? 'RESENT' : 'KEPT', 'VERSION', 'FROM', 'TO', 'CODE', 'EVENT']];
    for await (const message of readKept(kind, keys.slice(0, limit), { secrets: redact, resent })) {
      const { key, keptAt, from, name: to, id, version, code } = message;
      const { type, ...payload } = message.event;
      const event = truncateText(`${type} ${fieldsText(payload)}`, 100);
      if (json) await new Promise((resolve) => writeOut(`${JSON.stringify(message)}\n`, resolve));
      else
        rows.push([key, timeText(keptAt), String(version ?? 'unknown'), from || '(SQL)', `${to}/${id}`, code, event]);
    }
    if (rows.length > 1) writeOut(`${tableText(rows)}\n`);
    const rest = keys.length > limit ? '; raise --limit to see all.' : '';
    new Output(json).remark(countWithNoun(keys.length, resent ? 'waiting resent message' : 'kept message') + rest);
  };
  return withStore(flags, 'keptMessages.list', (access) => openKind(access, name, list));
}

export function runKeptChange(call: 'resend' | 'drop', name: string, keys: readonly string[], flags: StoreFlags) {
  const output = new Output(flags.json === true);
  const verb = call === 'resend' ? 'resent' : 'dropped';
  const change = async (kind: StoredKind) => {
    const messages = keptMessagesOf(kind);
    for (const key of keys)
      try {
        await messages[call](key);
        output.result(`${verb} ${key}`, { kind: name, [verb]: key });
      } catch (error) {
        if (!isSynodError(error, 'ENTITY_MESSAGE_NOT_FOUND')) throw error;
        printWarning(flags, error.message, key);
        process.exitCode = EXIT.failed;
      }
  };
  return withStore(flags, `keptMessages.${call}`, (access) => openKind(access, name, change));
}
