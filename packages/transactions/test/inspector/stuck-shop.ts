import { createMemoryNetwork, createMemoryStorage, createSystem, createVirtualClock } from '@synod/runtime';
import { type Resource, transactions } from '@synod/transactions';

type Node = 'shop' | 'depot' | 'bank';

/** Takes 100 ms to prepare. Operations, keys and errors all contain the word "private". */
function slowResource(clock: ReturnType<typeof createVirtualClock>): Resource<string> {
  return {
    async prepare(_, operation) {
      await new Promise<void>((resolve) => clock.setTimer(resolve, 100));
      if (operation === 'private refusal') throw new Error(operation);
    },
    commit(_, operation) {
      if (operation === 'private failure') throw new Error(operation);
    },
    abort() {},
  };
}

/** Three nodes in virtual time. `shop` only coordinates. */
export async function openShop(protocol: 'two-phase' | 'three-phase') {
  const time = createVirtualClock();
  const network = createMemoryNetwork();
  let origin = Date.UTC(2026, 4, 4, 9);
  let keys = 0;
  const clock = { ...time, wall: () => origin + time.now() };
  const disks = { shop: createMemoryStorage(), depot: createMemoryStorage(), bank: createMemoryStorage() };
  const resources = {
    shop: {},
    depot: { stock: slowResource(time) },
    bank: { ledger: slowResource(time), points: slowResource(time) },
  };
  const start = async (node: Node) => {
    const system = await createSystem({
      node,
      clock,
      storage: disks[node],
      transport: network.transport(),
      log: false,
    });
    const host = transactions({ system, protocol, preparation: 'parallel', resources: resources[node] });
    await time.advance(0);
    return { system, tx: await host };
  };
  const nodes = { shop: await start('shop'), depot: await start('depot'), bank: await start('bank') };
  const order = (node: Node, operation = 'private order') =>
    nodes[node].tx.run(
      { 'stock@depot': operation, 'ledger@bank': 'private payment', 'points@bank': 'private bonus' },
      { key: `private ${keys++}` },
    );
  return {
    nodes,
    time,
    order,
    /**
     * Kills the coordinator of `count` transactions, and enough nodes to block them.
     * The time of day then jumps by an hour.
     */
    async block(count: number) {
      const outcomes = Promise.allSettled(Array.from({ length: count }, () => order('shop')));
      await time.advance(50);
      await nodes.shop.system.kill();
      await time.advance(100);
      if (protocol === 'three-phase') await nodes.bank.system.kill();
      await time.advance(30_000);
      await outcomes;
      origin += 3_600_000;
    },
    async restart(node: Node) {
      await nodes[node].system.kill();
      disks[node].crash();
      nodes[node] = await start(node);
    },
    async close() {
      for (const { system } of Object.values(nodes)) await system.kill();
    },
  };
}
