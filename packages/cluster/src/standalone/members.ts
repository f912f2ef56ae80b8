import { setTimeout } from 'node:timers/promises';
import type { KvMember } from '@synod/kv/internal';
import { SynodError } from '@synod/protocol';
import { formatTable, Output } from '@synod/terminal/output';
import { whileWaiting } from '@synod/terminal/waiting';
import type { ApiOptions, ClusterLocation } from '../client/connect.ts';
import { kvAdmin, safeApiUrlOf } from '../client/nodes.ts';
import { nodeUnknown } from '../launcher/errors.ts';

// Implements `synod kv member` through a node's HTTP API, without a launcher.

/** How long a node may take from its start until the others know it, and the polling interval, in milliseconds. */
const START_MS = 30_000;
const POLL_MS = 200;

export async function listMembers(options: ClusterLocation): Promise<void> {
  const members = await (await kvAdmin(options)).members();
  const rows = members.map((each) =>
    [each.node, each.membership, each.state, each.version, each.address, each.api].map((cell) => cell ?? ''),
  );
  const text = formatTable([['NODE', 'MEMBER', 'STATE', 'VERSION', 'ADDRESS', 'API'], ...rows], ([, , state]) =>
    state === 'dead' || state === 'left' ? 'red' : undefined,
  );
  new Output(options.json === true).result(text, { members });
}

interface Change {
  readonly add?: string;
  readonly remove?: string;
}

/** Changes the members, and waits until node `add` is a voter and node `remove` has left. */
export async function runMemberChange({ add, remove }: Change, options: ApiOptions): Promise<void> {
  const output = new Output(options.json === true);
  const { members: list } = await kvAdmin(options);
  const added = async () => (await list()).find(({ node }) => node === add);
  const members = await list();
  const names = members.filter(({ membership }) => membership !== 'none').map(({ node }) => node);
  if (remove !== undefined && !names.includes(remove)) throw nodeUnknown(remove, names);
  const admin = await kvAdmin({ ...options, endpoint: staying(members, remove, options) }, options.timeout);
  // The new node may still be starting. If it never appears, the cluster refuses the change.
  const runs = async () => (await added())?.state === 'alive';
  if (add) await whileWaiting(output, `waiting for ${add} to start`, until(runs, Math.min(START_MS, options.timeout)));
  const change = admin.changeMembers({ add: add ? [add] : [], remove: remove ? [remove] : [] });
  await whileWaiting(output, remove ? `the others take over from ${remove}` : `${add} gets the data`, change);
  // A node that is back with an empty disk counts as a voter until the leaders have heard from it.
  const votes = async () => (await added())?.membership === 'voter';
  if (add && !(await whileWaiting(output, `${add} gets the data`, until(votes, options.timeout))))
    throw new SynodError('KV_TIMEOUT', `${add} does not have all data yet; repeat the command to wait for it.`, {
      definite: false,
    });
  const told = [add && `${add} votes`, remove && `${remove} is no longer a member, and can be stopped`];
  output.result(told.filter(Boolean).join('; '), { added: add ?? null, removed: remove ?? null });
}

async function until(holds: () => Promise<boolean>, timeoutMs: number): Promise<boolean> {
  const deadline = performance.now() + timeoutMs;
  while (!(await holds())) {
    if (performance.now() > deadline) return false;
    await setTimeout(POLL_MS);
  }
  return true;
}

/** Returns endpoints other than the removed node, which never learns that its removal was committed. */
function staying(members: readonly KvMember[], removed: string | undefined, { endpoint = [] }: ApiOptions) {
  const leaving = members.find(({ node }) => node === removed);
  const others = members.filter((each) => each !== leaving && each.state === 'alive' && each.membership === 'voter');
  const told = others.flatMap((each) => safeApiUrlOf(each, endpoint[0] ?? '') ?? []);
  const all = [...new Set([...endpoint, ...told])].filter((api) => api !== leaving?.api);
  return all.length > 0 ? all : endpoint;
}
