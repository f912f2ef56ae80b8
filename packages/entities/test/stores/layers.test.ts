import { expect, test } from 'vitest';
import type { EntityWrite } from '../../src/contract/store.ts';
import { RowTables } from '../../src/stores/replicated/row-tables.ts';
import { entityTableMachine } from '../../src/stores/replicated/state.ts';
import { DETAILS, entityWrite, historyRows, SHARDS, startStoreSystem } from './support.ts';

test('a replica that drops details and history ends its layers at the same commands', async () => {
  const system = await startStoreSystem();
  const machine = entityTableMachine(new RowTables(system, 'order'));
  const layersAfter = (extra: (revision: number) => Partial<EntityWrite>) => {
    let state = machine.initial;
    return Array.from({ length: 50 }, (_, at) => {
      const write = entityWrite('x', { revision: at + 1, data: new Uint8Array((at * 37) % 200), ...extra(at + 1) });
      [state] = machine.apply(state, { type: 'commit', shards: SHARDS, layerBytes: 500, writes: [write] }, at);
      return [state.rows.open, state.rows.filled];
    });
  };
  const layers = layersAfter((from) => ({ details: DETAILS, history: { from, put: historyRows(from, 2) } }));
  expect(layers).toEqual(layersAfter(() => ({})));
  expect(layers.at(-1)?.[0]).toBeGreaterThan(9);
});
