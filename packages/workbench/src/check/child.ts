// The process that loads and checks one machine of a folder.
import nodeModule from 'node:module';
import { Output, toJson } from '@synod/terminal/output';
import { loadAppSource } from '../load/app-source.ts';
import { defineGlobals } from '../load/globals.ts';
import { type AppCommandOptions, type AppReport, checkAppSource, shownReport } from './app.ts';
import { describeLoadFailure } from './failure.ts';
import { connectToParent } from './requests.ts';

export interface MachineTask {
  readonly module: string;
  readonly flags: AppCommandOptions;
}

/** A machine's report, or why there is none. */
export type MachineOutcome =
  | AppReport
  | { readonly verdict: 'unchecked'; readonly reason: string; readonly code?: string };

/** `states` is first sent when the machine is loaded. */
export type ChildMessage =
  | { readonly states: number }
  | { readonly warning: string }
  | { readonly outcome: MachineOutcome };

const PROGRESS_INTERVAL_MS = 250;

const send = connectToParent<ChildMessage>();
// The output of this process is discarded, but a mistake in the exports must be seen.
console.warn = (warning: unknown) => {
  if (typeof warning === 'string' && warning.startsWith('synod: OPTION_UNKNOWN')) send({ warning });
};
// Node can then end if a module waits for something that never happens.
process.channel?.unref();

try {
  const { module, flags } = JSON.parse(process.argv.pop() as string) as MachineTask;
  await defineGlobals(flags);
  const source = await loadAppSource(module, flags);
  let states = 0;
  let sentAt = -Infinity;
  const onProgress = (count = states) => {
    states = count;
    if (performance.now() - sentAt < PROGRESS_INTERVAL_MS) return;
    sentAt = performance.now();
    send({ states });
  };
  onProgress();
  setInterval(onProgress, PROGRESS_INTERVAL_MS);
  const outcome = await checkAppSource(module, source, flags, { onProgress }, new Output(true));
  // Node would write its cache at the exit, but the parent kills this process.
  Reflect.get(nodeModule, 'flushCompileCache')?.();
  send({ outcome: JSON.parse(toJson(shownReport(outcome, source, flags))) });
} catch (thrown) {
  send({ outcome: { verdict: 'unchecked', ...describeLoadFailure(thrown) } });
}
