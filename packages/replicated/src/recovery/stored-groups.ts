import type { RaftDurableState } from '@synod/machines/internal/raft';
import { type Address, nodeOf, Sequence, SynodError } from '@synod/protocol';
import type { System } from '@synod/runtime';
import { internalsOf } from '@synod/runtime/internal/hosting';
import * as v from 'valibot';
import { checkStopped } from './found-group.ts';

/** A node's replica of a Raft group, as its disk has it. */
export interface StoredGroup {
  readonly name: string;
  /** The replica with the higher term is newer. With equal terms, the index decides. */
  readonly lastLogTerm: number;
  /** 0 if the replica has no data. */
  readonly lastLogIndex: number;
  /** The nodes of the former group. */
  readonly members: readonly string[];
}

export const recoveryRefused = (text: string) =>
  new SynodError('REPLICATED_RECOVERY_REFUSED', `${text} Nothing was changed.`);

function scan(system: System, field: string) {
  const { storage } = internalsOf(system).host;
  if (!storage.scan) throw recoveryRefused('This storage cannot list its groups; give it the method scan.');
  return storage.scan(field, '');
}

/** The actors that have stored Raft's durable fields. @throws SynodError `NAME_TAKEN` if one of them runs. */
export async function storedGroups(system: System): Promise<StoredGroup[]> {
  const groups: StoredGroup[] = [];
  for await (const [name] of scan(system, 'currentTerm')) {
    checkStopped(system, name);
    const { log, configurations }: Partial<RaftDurableState> = (await system.storage.recover(name)) ?? {};
    if (!(log instanceof Sequence) && !configurations) continue;
    const { voters, oldVoters, learners } = configurations?.at(-1) ?? {};
    const members = (Object.keys({ ...voters, ...oldVoters, ...learners }) as Address[]).map(nodeOf).sort();
    const lastLogIndex = log?.length ?? 0;
    groups.push({ name, lastLogTerm: log?.at(lastLogIndex - 1)?.term ?? 0, lastLogIndex, members });
  }
  return groups;
}

/** The record `NAME.layout` of a sharded key-value store, whose groups are `NAME.0`, `NAME.1` and so on. */
const shardLayout = v.object({ shards: v.nullable(v.number()), held: v.record(v.string(), v.array(v.string())) });

/** Refuses a node that has only a part of a sharded store. */
export async function checkAllShards(system: System, groups: readonly StoredGroup[]): Promise<void> {
  const withData = new Set(groups.filter(({ lastLogIndex }) => lastLogIndex > 0).map(({ name }) => name));
  for await (const [record, layout] of scan(system, 'layout')) {
    if (!record.endsWith('.layout') || !v.is(shardLayout, layout)) continue;
    const store = record.slice(0, -'.layout'.length);
    const missing = [...Array(layout.shards ?? 0).keys()].filter((shard) => !withData.has(`${store}.${shard}`));
    if (layout.shards !== null && missing.length === 0) continue;
    const shards = layout.shards === null ? 'all shards' : `the shards ${missing.join(', ')}`;
    throw recoveryRefused(
      `${system.node} lacks ${shards} of the store "${store}"; use a node that has all shards, or restore a file of "synod kv backup".`,
    );
  }
}
