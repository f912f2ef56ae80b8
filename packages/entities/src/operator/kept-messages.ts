import { SynodError } from '@synod/protocol';
import { redactValue, SecretPolicy } from '@synod/protocol/internal/secrets';
import { unredactedJson } from '@synod/protocol/internal/trace';
import { internalsOf } from '@synod/runtime/internal/hosting';
import { checkOptions } from '@synod/statechart/internal';
import type { KeptMessage, KeptMessages } from '../api/types.ts';
import { LOAD_PAGE } from '../catalog/rows.ts';
import type { EntityRow } from '../contract/store.ts';
import { Redactor } from '../history/redact.ts';
import type { Ownership } from '../hosts/ownership.ts';
import { droppedContent, keptRows, resentContent, resentRecordOf } from '../row/kept.ts';
import { valuesOfMessage } from '../row/message-versions.ts';
import { KEPT_FROM, type KeptRecord, type RowContent, stateIfReadable, stateOfRow, wakeTimeOf } from '../row/state.ts';
import { entitiesClosedError } from '../shared/errors.ts';
import { KEPT_PREFIX } from '../values/ids.ts';
import { packBytes } from '../values/values.ts';
import { type EditedKind, RESENDER_NODE, rowEditor } from './row-editor.ts';

const KEY = /^[\da-f]{8}-[\da-f]{24}$/;

/** The instance on which an app handles kept messages. */
interface Instance {
  readonly server: { serves(shard: number): boolean; wakeBy(time: number): void };
  readonly ownership: Ownership;
  isClosed(): boolean;
}

/** The keys of the kept messages, oldest first, or of the resent ones that wait. */
export async function keptKeysOf(
  { table, opened }: EditedKind,
  { limit = Infinity, resent = false } = {},
): Promise<string[]> {
  const keys: string[] = [];
  for await (const page of keptRows(table, opened.shards, resent))
    for (const { id } of page) if (keys.push(id.slice(KEPT_PREFIX.length)) >= limit) return keys;
  return keys;
}

function redacted(event: unknown, names: readonly string[]): unknown {
  const { input } = new Redactor(names).entry({ kind: 'created', input: unredactedJson(event) });
  return redactValue(input, SecretPolicy.of(names));
}

/**
 * Yields the messages that are still kept under these keys.
 * With `secrets`, each event is JSON without those and credentials.
 */
export async function* readKept(
  { access, name, table }: EditedKind,
  keys: readonly string[],
  { secrets, resent }: { secrets?: readonly string[]; resent?: boolean },
) {
  const read = async (key: string): Promise<KeptMessage[]> => {
    const content = stateIfReadable(await table.load(KEPT_PREFIX + key));
    const text = `The kept message ${key} of the entities "${name}" cannot be read; upgrade Synod, or drop it.`;
    if (!content) internalsOf(access.system).host.warn('ENTITY_UNREADABLE', text);
    const record = content && (resent ? resentRecordOf(content) : content.kept);
    if (!record) return [];
    const { from, message, code, at, redact = [] } = record;
    const { name: to, id, version } = message;
    const stored = valuesOfMessage(message);
    // The row of a resent message lacks the names to redact.
    const event = resent ? { type: stored.event.type } : stored.event;
    const values = secrets ? { event: redacted(event, [...secrets, ...redact]) } : stored;
    return [{ key, from, name: to, id, ...values, version: version || null, code, keptAt: at } as KeptMessage];
  };
  for (let start = 0; start < keys.length; start += LOAD_PAGE)
    yield* (await Promise.all(keys.slice(start, start + LOAD_PAGE).map(read))).flat();
}

export function keptMessagesOf(kind: EditedKind, instance?: Instance): KeptMessages {
  const editor = rowEditor(kind);
  const checkOpen = () => {
    if (instance?.isClosed()) throw entitiesClosedError();
  };
  instance?.ownership.table$.subscribe(({ members }) => {
    if (members.some(({ node }) => node === RESENDER_NODE)) instance.server.wakeBy(0);
  });

  async function replace(key: string, contentOf: (row: EntityRow, now: number) => RowContent): Promise<void> {
    const plan = (row: EntityRow, now: number) => {
      checkOpen();
      if ((row.wakeAt ?? 0) < KEPT_FROM) return 'unchanged';
      const content = contentOf(row, now);
      return { status: null, states: [], wakeAt: wakeTimeOf(content, content.outbox.length), data: packBytes(content) };
    };
    checkOpen();
    if (KEY.test(key) && (await editor.change(KEPT_PREFIX + key, plan)) === 'changed') return;
    throw new SynodError(
      'ENTITY_MESSAGE_NOT_FOUND',
      `The entities "${kind.name}" keep no message with the key ${JSON.stringify(String(key).slice(0, 100))}. It may have been resent or dropped; list the messages again.`,
    );
  }

  return {
    async *list(options = {}) {
      checkOptions('keptMessages.list', options, 'resent');
      checkOpen();
      // The keys are read first, so a loop that resends each message ends even if they are kept again.
      yield* readKept(kind, await keptKeysOf(kind, options), options);
    },
    async resend(key) {
      let shard: number | undefined;
      try {
        await replace(key, (row, now) => {
          shard = row.shard;
          return resentContent(row.id, stateOfRow(row, `message ${key}`).kept as KeptRecord, now);
        });
      } finally {
        // A write that has failed may still be stored.
        if (shard !== undefined && instance?.server.serves(shard)) instance.server.wakeBy(0);
        else if (shard !== undefined) await editor.announceMessages();
      }
    },
    drop: (key) => replace(key, (_, now) => droppedContent(now)),
  };
}
