import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { type Adapter, explore, loadTypes } from '@synod/testgen';
import fc from 'fast-check';
import { type AnyEventObject, createActor } from 'xstate';
import { LIBRARIES, type Library } from './libraries.ts';

// Tests one library with one tool, and prints the CPU milliseconds for 5,000 steps.
// Each tool compares all items after each step.

const RUNS = 100;
const LENGTH = 50;
const [name = '', tool, seedText] = process.argv.slice(2);
const library = LIBRARIES[name] as Library;
const seed = Number(seedText);
let steps = 0;

const adapter: Adapter = () => {
  const system = library.create();
  return {
    start() {},
    send(event) {
      steps++;
      system.send(event);
    },
    observe: () => ({ context: { items: system.items() } }),
  };
};

type Collection = ReturnType<Library['create']>;

function plainModel(): Collection {
  let items: unknown[] = [];
  return {
    send(event) {
      items = library.next(items, event);
    },
    items: () => items,
  };
}

function machineModel(): Collection {
  const actor = createActor(library.machine).start();
  return { send: actor.send, items: () => actor.getSnapshot().context.items };
}

function testWithFastCheck(createModel: () => Collection): void {
  const toCommand = (event: AnyEventObject): fc.Command<Collection, Collection> => ({
    check: () => true,
    run(model, real) {
      steps++;
      model.send(event);
      real.send(event);
      assert.deepEqual(real.items(), model.items());
    },
  });
  const commands = library.events.map((events) => events.map(toCommand));
  const property = fc.property(fc.commands(commands, { maxCommands: 2 * LENGTH, size: 'max' }), (run) =>
    fc.modelRun(() => ({ model: createModel(), real: library.create() }), run),
  );
  fc.assert(property, { seed, numRuns: RUNS });
}

// Loading the TypeScript compiler counts as start-up.
const file = fileURLToPath(new URL('../../../src/testgen/libraries/models.ts', import.meta.url));
const types = tool === 'synod' ? await loadTypes(`${file}#${name}`, library.machine) : undefined;
const before = process.cpuUsage();
if (types) {
  const { failures } = await explore(library.machine, { adapter, seed, runs: RUNS, length: LENGTH, values: { types } });
  assert.deepEqual(failures, []);
} else testWithFastCheck(tool === 'machine' ? machineModel : plainModel);
const { user, system } = process.cpuUsage(before);
process.stdout.write(String((((user + system) / 1_000) * RUNS * LENGTH) / steps));
