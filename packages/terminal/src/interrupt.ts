import { once } from 'node:events';
// An adapter's fake timers may replace the global `performance`.
import { performance } from 'node:perf_hooks';
import { exitCommand } from './stdout.ts';

/** Exit code after a second Ctrl-C. */
const FORCED = 130;

/** npm and the terminal may both deliver the same Ctrl-C. A signal counts as a second Ctrl-C only after this time. */
const SECOND_SIGNAL_MS = 1_000;

interface Interruption {
  /** Aborted by the first Ctrl-C. The caller may also abort it to end the work. */
  readonly controller?: AbortController;
  readonly signals?: readonly NodeJS.Signals[];
  /** Called before a second Ctrl-C exits the process. */
  readonly force?: () => void;
}

/** Runs work that the first Ctrl-C aborts through the signal. The second Ctrl-C exits the process. */
export async function interruptible<T>(
  work: (signal: AbortSignal) => Promise<T>,
  { controller = new AbortController(), signals = ['SIGINT', 'SIGTERM'], force }: Interruption = {},
): Promise<T> {
  let at: number | undefined;
  controller.signal.addEventListener('abort', () => {
    at = performance.now();
  });
  const onSignal = () => {
    if (at !== undefined && performance.now() - at > SECOND_SIGNAL_MS) {
      force?.();
      exitCommand(FORCED);
    }
    controller.abort();
  };
  for (const name of signals) process.on(name, onSignal);
  try {
    return await work(controller.signal);
  } finally {
    for (const name of signals) process.off(name, onSignal);
  }
}

/** Resolves when the signal is aborted. */
export async function untilAborted(signal: AbortSignal): Promise<undefined> {
  if (!signal.aborted) await once(signal, 'abort');
}
