import type { OwnershipMember, OwnershipUpdate } from '@synod/machines/internal/shard-ownership';
import { SynodError } from '@synod/protocol';
import { BEGIN_BRIEFLY, DURABLE, sqlArray, sqlText } from '@synod/runtime/internal/postgres';
import type { EntityTable } from '../../contract/store.ts';
import type { PostgresDatabase } from './database.ts';
import type { PostgresSet, StoredSet } from './set.ts';

/** The longest time for which a heartbeat waits for those of other sets, in milliseconds. */
const JOIN_MS = 25;

/** An assignment gets at least this many milliseconds, which is longer than a commit waits for a row. */
const MIN_WAIT_MS = 750;

type TableColumns = [members: OwnershipMember[], owners: (string | null)[], tokens: number[], versions: number[]];

/**
 * `previous` is the member's stored heartbeat before the update, or null if it had none.
 * Only a plain heartbeat reads it.
 */
type OwnershipColumns = [...TableColumns, previous?: number | null];

interface Heartbeat extends Pick<StoredSet, 'identity' | 'epoch'> {
  readonly set: number;
  readonly member: OwnershipMember;
}

/**
 * One message, whose large rows follow the commit, so that no lock is held while the server waits for the client.
 * It skips a member's row that is locked, which would delay the other sets.
 */
function heartbeatsSql(schema: string, beats: readonly Heartbeat[]): string {
  const json = JSON.stringify(beats.map(({ set, ...beat }, at) => ({ ...beat, at, set_id: set })));
  const sets = beats.map(({ set }) => set);
  const row = `FROM ${schema}.entity_members WHERE set_id = b.set_id AND id = b.member->>'id'`;
  return `BEGIN; ${BEGIN_BRIEFLY}
    WITH beats AS (
      SELECT *, (member->>'heartbeat')::bigint AS heartbeat, (SELECT heartbeat ${row}) AS previous
      FROM jsonb_to_recordset(${sqlText(json)})
        b (at integer, set_id integer, identity uuid, epoch text, member jsonb)
      WHERE ${schema}.entity_is(b.set_id, b.identity, b.epoch)
    ), written AS (
      INSERT INTO ${schema}.entity_members AS m
      SELECT DISTINCT ON (1, 2) set_id, member->>'id', heartbeat, member FROM beats b
      WHERE previous IS NULL OR EXISTS (SELECT ${row} FOR UPDATE SKIP LOCKED) ORDER BY 1, 2, 3 DESC
      ON CONFLICT (set_id, id) DO UPDATE SET heartbeat = excluded.heartbeat, member = excluded.member
      WHERE m.heartbeat < excluded.heartbeat
    )
    SELECT json_object_agg(at, previous), ${DURABLE} FROM beats;
    COMMIT; ${BEGIN_BRIEFLY}
    SELECT json_object_agg(id,
      json_build_array(ARRAY(SELECT member FROM ${schema}.entity_members WHERE set_id = s.id), owners, tokens, versions))
    FROM ${schema}.entity_sets s WHERE id = ANY (${sqlArray(sets, 'integer')})`;
}

/** By the index of a heartbeat, and by the id of a set. */
type JoinedAnswer = [Record<number, number | null> | null, Record<number, TableColumns> | null];

/** Resolves with nothing if the heartbeat's condition fails. */
type SendHeartbeat = (beat: Heartbeat) => Promise<OwnershipColumns | undefined>;

/** Sends the heartbeats of all sets in one query. */
export function joinHeartbeats({ leaseQuery, schema }: PostgresDatabase): SendHeartbeat {
  const sets = new Set<number>();
  const beats: Heartbeat[] = [];
  let answer: Promise<unknown[]>;
  const sendAfter = async (ms: number) => {
    await (ms > 0 ? new Promise((resolve) => setTimeout(resolve, ms)) : Promise.resolve());
    return leaseQuery(heartbeatsSql(schema, beats.splice(0)));
  };
  return async (beat) => {
    const { set, member } = beat;
    sets.add(set);
    const isAlone = sets.size === 1 || member.heartbeat <= 1;
    const at = beats.push(beat) - 1;
    if (at === 0) answer = sendAfter(isAlone ? 0 : Math.min(JOIN_MS, member.leaseMs / 20));
    const [before, tables] = (await answer) as JoinedAnswer;
    const previous = before?.[at];
    const columns = tables?.[set];
    if (previous === undefined || !columns) return undefined;
    if (columns[0].some(({ id, heartbeat }) => id === member.id && heartbeat >= member.heartbeat))
      return [...columns, previous];
    throw new SynodError(
      'POSTGRES_FAILED',
      "Another transaction has locked this instance's row in entity_members; end it.",
    );
  };
}

/**
 * An update with changes may wait for locks.
 * If it takes long, a plain heartbeat answers for it, and the changes land late, as they may.
 */
function sendUpdate(set: PostgresSet, send: SendHeartbeat, update: OwnershipUpdate): Promise<OwnershipColumns> {
  const { member, evict, assign } = update;
  const beat = () => set.checked(({ identity, epoch }) => send({ set: set.id, identity, epoch, member }));
  if (evict.length === 0 && assign.length === 0) return beat();
  const changed = set.checked((stored) => set.write<OwnershipColumns>(stored, 'ownership', update));
  if (evict.some(({ id }) => id === member.id)) return changed;
  return new Promise((resolve, reject) => {
    // Failures are left to the update itself.
    const timer = setTimeout(() => beat().then(resolve, () => {}), Math.max(MIN_WAIT_MS, member.leaseMs / 4));
    void changed.then(resolve, reject).then(() => clearTimeout(timer));
  });
}

export function postgresOwnership(set: PostgresSet, sendHeartbeat: SendHeartbeat): EntityTable['updateOwnership'] {
  const { name, warn, onReset } = set.options;
  /** From the last answer. Neither number decreases in a database that keeps its commits. */
  let known = { heartbeat: 0, tokens: 0 };
  return async (update) => {
    const before = known;
    const [members, owners, tokens, versions, previous] = await sendUpdate(set, sendHeartbeat, update);
    known = { heartbeat: update.member.heartbeat, tokens: tokens.reduce((sum, token) => sum + token, 0) };
    if (known.tokens < before.tokens || (previous ?? before.heartbeat) < before.heartbeat) {
      warn(
        'POSTGRES_WENT_BACK',
        `The database of the entities "${name}" has lost commits, as in a restore or a failover to an asynchronous standby; acknowledged steps may be missing.`,
      );
      onReset?.();
    }
    return {
      members: members.sort((a, b) => (a.id < b.id ? -1 : 1)),
      shards: owners.map((owner, at) => ({ owner, token: tokens[at] as number, version: versions[at] as number })),
    };
  };
}
