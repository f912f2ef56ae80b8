import { parentPort, workerData } from 'node:worker_threads';
import { withUserCause } from '@synod/files/internal/modules';
import { isSynodError } from '@synod/protocol';
import { runSimTask, type SimTask } from './task.ts';

// A run blocks its thread. In a separate thread, the command can still react to Ctrl-C.
try {
  await runSimTask(workerData as SimTask, (news) => parentPort?.postMessage(news));
} catch (thrown) {
  const error = withUserCause(thrown);
  if (!isSynodError(error)) throw error;
  const { code, message } = error;
  parentPort?.postMessage({ type: 'refused', code, message });
}
