import { streamLines } from '../../widgets/read-run.ts';
import { appendLines, createEventLoopYielder, endRecording } from './run.ts';
import { notice } from './store.ts';

let reading: AbortController | undefined;

export function cancelDownload(): void {
  reading?.abort();
  reading = undefined;
}

/** Downloads a recording from the server, cancelling any earlier download. */
export async function downloadRecording(path: string): Promise<void> {
  cancelDownload();
  const mine = new AbortController();
  reading = mine;
  const { signal } = mine;
  const yieldToPage = createEventLoopYielder();
  try {
    const { ok, body } = await fetch(path, { signal });
    if (!ok || !body) throw new TypeError('the server no longer has the recording');
    for await (const lines of streamLines(body)) {
      if (signal.aborted) return;
      appendLines(lines.filter((line) => line !== ''));
      await yieldToPage();
    }
  } catch (error) {
    if (signal.aborted) return;
    if (!(error instanceof TypeError)) throw error;
    // Keep the server's error message, which is more specific.
    if (notice.peek()?.ok !== false)
      notice.value = {
        ok: false,
        text: 'RECORDING_BROKEN: The rest of the recording could not be loaded. Reload the page.',
      };
  }
  if (!signal.aborted) endRecording();
}
