// A process of the machine page. It loads one version of one machine, or only reads the syntax of files.
import { remoteCompiler } from '@synod/files/internal/modules';
import type { PlayedRun } from '@synod/inspector/internal';
import { assert } from '@synod/protocol';
import { exportsMachine } from '@synod/testgen/internal/load';
import { remoteTypes } from '@synod/testgen/internal/types';
import { type AppSource, loadAppSource } from '../../app/source.ts';
import { defineGlobals } from '../../commands/machine-options.ts';
import { describeLoadFailure } from '../../project/failure.ts';
import { askParent } from '../../project/requests.ts';
import { testOfRun } from './copy-test.ts';
import { checkForPage } from './findings.ts';
import { PlayedMachine } from './play.ts';
import { listMachines, withImports } from './scan.ts';

export interface GlobalsOptions {
  readonly setup?: string | undefined;
  readonly dom?: boolean | undefined;
}

export type ChildTasks = typeof TASKS;
export type ChildReply = { readonly work: string } | { readonly result?: unknown } | { readonly error: ChildError };
export type ChildError = ReturnType<typeof describeLoadFailure>;

const PROGRESS_INTERVAL_MS = 250;

const send = process.send?.bind(process) as (reply: ChildReply) => void;
let loaded: { module: string; source: AppSource; machine: PlayedMachine; setup: string | undefined } | undefined;

function current() {
  assert(loaded, 'a machine is loaded');
  return loaded;
}

async function prepare({ setup, dom = false }: GlobalsOptions): Promise<void> {
  remoteCompiler.compile = askParent;
  remoteTypes.read = async (request) => askParent(request);
  process.env.NODE_ENV ??= 'test';
  await defineGlobals({ dom, ...(setup !== undefined && { setup }) });
}

const TASKS = {
  list: listMachines,
  imports: withImports,
  async isMachine({ module, ...globals }: GlobalsOptions & { readonly module: string }) {
    await prepare(globals);
    return exportsMachine(module);
  },
  async load({ module, ...globals }: GlobalsOptions & { readonly module: string }) {
    await prepare(globals);
    const source = await loadAppSource(module, {});
    const machine = new PlayedMachine(source, (work) => send({ work }));
    loaded = { module, source, machine, setup: globals.setup };
    return machine.emptyView;
  },
  view: (run: PlayedRun) => current().machine.view(run),
  test: (run: PlayedRun) => testOfRun(current().source, current().machine, run, current().setup),
  check(_: null) {
    let sentAt = -Infinity;
    return checkForPage(current().module, current().source, () => {
      if (performance.now() - sentAt < PROGRESS_INTERVAL_MS) return;
      sentAt = performance.now();
      send({ work: 'A step of the machine' });
    });
  },
};

// Some modules report to their process manager if they seem to have one.
Reflect.deleteProperty(process, 'send');
// The parent handles Ctrl-C. A module's background work may fail.
for (const event of ['SIGINT', 'uncaughtException']) process.on(event, () => {});
process.on('disconnect', () => process.exit());
process.on('message', async ([task, argument]: [keyof ChildTasks, never]) => {
  try {
    send({ result: await TASKS[task](argument) });
  } catch (error) {
    send({ error: describeLoadFailure(error) });
  }
});
