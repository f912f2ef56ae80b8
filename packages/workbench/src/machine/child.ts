// A process of the machine page. It loads one version of one machine, or only reads the syntax of files.
import { resolve } from 'node:path';
import { loadModule, referenceOf } from '@synod/files/internal/modules';
import type { PlayedRun } from '@synod/inspector/internal';
import { assert } from '@synod/protocol';
import { exportsMachine, loadMachine } from '@synod/testgen/internal/load';
import { describeLoadFailure } from '../check/failure.ts';
import { connectToParent } from '../check/requests.ts';
import { defineGlobals, type GlobalsOptions } from '../load/globals.ts';
import { testOfRun } from './copy-test.ts';
import { checkForPage } from './findings.ts';
import { PlayedMachine } from './play.ts';
import { listMachines, withImports } from './scan.ts';
import { noteSourceFiles } from './words.ts';

export type ChildTasks = typeof TASKS;
export type ChildReply = { readonly work: string } | { readonly result?: unknown } | { readonly error: ChildError };
type ChildError = ReturnType<typeof describeLoadFailure>;
type ModuleTask = GlobalsOptions & { readonly module: string };

const PROGRESS_INTERVAL_MS = 250;

const send = connectToParent<ChildReply>();
let machine: PlayedMachine | undefined;

function loaded(): PlayedMachine {
  assert(machine, 'a machine is loaded');
  return machine;
}

const TASKS = {
  list: listMachines,
  imports: withImports,
  /** @throws SynodError `NOT_A_MACHINE` if the module is not a protocol either. */
  async isMachine({ module, ...globals }: ModuleTask) {
    await defineGlobals(globals);
    const isMachine = await exportsMachine(module);
    if (!isMachine && !('specification' in (await loadModule(module)))) await loadMachine(module);
    return isMachine;
  },
  async load({ module, ...globals }: ModuleTask) {
    await defineGlobals(globals);
    noteSourceFiles(withImports([resolve(referenceOf(module).file)]));
    machine = await PlayedMachine.load(module, (work) => send({ work }));
    return machine.emptyView;
  },
  view: (run: PlayedRun) => loaded().view(run),
  test: ({ run, setup }: GlobalsOptions & { readonly run: PlayedRun }) => testOfRun(loaded(), run, setup),
  check(module: string) {
    let sentAt = -Infinity;
    return checkForPage(module, loaded().sourceToCheck, () => {
      if (performance.now() - sentAt < PROGRESS_INTERVAL_MS) return;
      sentAt = performance.now();
      send({ work: 'A step of the machine' });
    });
  },
};

process.env.NODE_ENV ??= 'test';
process.on('message', async ([task, argument]: [keyof ChildTasks, never]) => {
  try {
    send({ result: await TASKS[task](argument) });
  } catch (error) {
    send({ error: describeLoadFailure(error) });
  }
});
