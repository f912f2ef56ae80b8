import { fork } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import type { TypeProcess } from '@synod/testgen/internal/types';
import type { ChildMessage, MachineOutcome, MachineTask } from './child.ts';
import { answerRequests, HAS_PIPE } from './requests.ts';

const CHILD = fileURLToPath(new URL('./child.js', import.meta.url));
/** Node's exit status for a top-level await that never settles. */
const UNSETTLED = 13;

export const INTERRUPTED = 'The check was interrupted.';

interface Supervision {
  readonly types: TypeProcess;
  readonly signal: AbortSignal;
  /** How long loading, or one step, may take. */
  readonly patienceSeconds: number;
  onProgress(states: number): void;
  onWarning?(text: string): void;
}

/** Checks a machine in a process of its own, because its module may change globals, exit, or never return. */
export function checkInOwnProcess(
  task: MachineTask,
  { types, signal, patienceSeconds, onProgress, onWarning }: Supervision,
): Promise<MachineOutcome> {
  return new Promise((resolve) => {
    const pipes = HAS_PIPE ? (['pipe'] as const) : [];
    const child = fork(CHILD, [JSON.stringify(task)], { stdio: ['ignore', 'ignore', 'ignore', 'ipc', ...pipes] });
    if (HAS_PIPE) child.on('spawn', () => answerRequests(child, types));
    let isLoaded = false;
    let silentSeconds = 0;
    const finish = (outcome: MachineOutcome) => {
      clearInterval(watchdog);
      signal.removeEventListener('abort', interrupt);
      child.kill('SIGKILL');
      resolve(outcome);
    };
    const giveUp = (reason: string) => finish({ verdict: 'unchecked', reason });
    const interrupt = () => giveUp(INTERRUPTED);
    // Counting ticks leaves out the time in which the command is suspended.
    const watchdog = setInterval(() => {
      if (++silentSeconds < patienceSeconds) return;
      const what = isLoaded ? 'A step of the machine did not end' : 'The module did not finish loading';
      giveUp(`${what} within ${patienceSeconds} s. Look for an endless loop or wait, or raise --max-seconds.`);
    }, 1_000);
    signal.addEventListener('abort', interrupt);
    child.on('message', (message: ChildMessage) => {
      if ('warning' in message) return onWarning?.(message.warning);
      isLoaded = true;
      silentSeconds = 0;
      if ('outcome' in message) finish(message.outcome);
      else onProgress(message.states);
    });
    child.on('error', ({ message }) => giveUp(`Its process failed: ${message}.`));
    child.on('close', (status, killedBy) => giveUp(describeExit(status, killedBy)));
  });
}

export function describeExit(status: number | null, killedBy: NodeJS.Signals | null): string {
  if (killedBy === 'SIGINT' || killedBy === 'SIGTERM') return INTERRUPTED;
  if (killedBy) return `Its process was ended by ${killedBy}. If it ran out of memory, lower --max-states.`;
  return status === UNSETTLED
    ? 'The module waits for something that never happens. Move the machine into a module without that wait.'
    : `The module ended the process with status ${status}. Move the machine into a module that does not call process.exit.`;
}
