import type { Entities, EntitySnapshot } from '@synod/entities';
import { serveEntities } from '@synod/entities/http';
import type { BillingFleet } from './fleet.ts';
import { customerOf } from './machines.ts';
import { type Shape, waitsOf } from './releases.ts';

// The pages of instances that still run an old version. The oracle knows only the terms and that version's names.

const OTHER_STATES: readonly unknown[] = ['charging', 'retrying', 'ended'];

/** Serves the subscriptions with the names of one version. Its view checks each snapshot that it gets. */
function handlerOf({ world }: BillingFleet, kind: Entities, shape: Shape) {
  const states = [...OTHER_STATES, ...waitsOf(shape).map(({ name }) => name)];
  return serveEntities(kind, {
    caller: () => 'clerk',
    view: ({ value, context }, _, id) => {
      const isKnown = states.includes(value) && context[shape.customer] === customerOf(id);
      world.check('a view gets the form of its version', !isKnown && `${id} is ${value}: ${JSON.stringify(context)}`);
      return { value };
    },
    lists: { all: () => ({}) },
  });
}

/** Returns undefined if the instance says that the entity is too new for it. */
async function unlessTooNew<T>({ world }: BillingFleet, read: () => T | Promise<T>): Promise<T | undefined> {
  try {
    return await read();
  } catch (error) {
    if (Object(error).code !== 'ENTITY_TOO_NEW') throw error;
    world.count('an old instance refuses a read');
    return undefined;
  }
}

async function checkQuery(fleet: BillingFleet, kind: Entities, shape: Shape, id: string, before: EntitySnapshot) {
  if (shape.isSplit || OTHER_STATES.includes(before.value)) return;
  const list = kind.list({ state: shape.state });
  let isListed = false;
  for await (const item of list) isListed ||= item.id === id;
  if (before.revision !== (await kind.get(id).getSnapshot())?.revision) return;
  fleet.world.check('an old query is complete or says so', !isListed && `it lacks ${id}`);
}

async function readOnce(fleet: BillingFleet, kind: Entities, shape: Shape, id: string): Promise<void> {
  const { world } = fleet;
  const api = handlerOf(fleet, kind, shape);
  await unlessTooNew(fleet, () => api.read(id, 'clerk'));
  const response = await api(new Request('http://localhost/subscriptions/-?list=all&limit=100'));
  const page = (await response.json()) as { items: { id: string }[] };
  const isMissing = response.ok && !page.items.some((item) => item.id === id);
  world.check('an old list is complete or says so', isMissing && `it lacks ${id}`);
  const snapshot = await kind.get(id).getSnapshot();
  if (snapshot?.status !== 'active') return;
  // Each version takes a credit in each state.
  const can = await unlessTooNew(fleet, () => snapshot.can({ type: 'CREDIT' }));
  world.check('an old guard is right or says so', can === false && `${id} refuses a credit in ${snapshot.value}`);
  await unlessTooNew(fleet, () => checkQuery(fleet, kind, shape, id, snapshot));
}

/** Reads random subscriptions that never end, on the instances below the fleet's version. */
export async function readOnOldInstances(fleet: BillingFleet, durationMs: number): Promise<void> {
  const { world, oracle, releases } = fleet;
  const until = fleet.now + durationMs;
  const random = world.random(`readers of version ${fleet.version}`);
  const lasting = [...oracle.accounts.values()].filter(({ periods }) => periods === Infinity);
  while (fleet.now < until) {
    await world.sleep(random.between(0, 4_000));
    const { id } = random.pick(lasting);
    await fleet.attempt('subscription', async (kind) => {
      const instance = [...fleet.instances.values()].find(({ kinds }) => kinds.get('subscription') === kind);
      if (!instance || instance.version === fleet.version) return;
      await readOnce(fleet, kind, releases.shapeOf(instance.version), id);
    });
  }
}
