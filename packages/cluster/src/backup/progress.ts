import { formatCount, type Output } from '@synod/terminal/output';
import { createProgressBar, type ProgressBar } from '@synod/terminal/progress';

const LF = 10;

/** Forwards the chunks of a backup and displays how many keys have arrived. `onEnd` receives the final count. */
export async function* withProgress(
  chunks: AsyncIterable<Uint8Array>,
  output: Output,
  onEnd: (keys: number) => void = () => {},
): AsyncGenerator<Uint8Array, void> {
  let keys: number | undefined;
  let lines = 0;
  let bytes = 0;
  let progress: ProgressBar | undefined;
  try {
    for await (const chunk of chunks) {
      keys ??= totalIn(chunk);
      progress ??= createProgressBar(output, keys, 'keys');
      for (let at = chunk.indexOf(LF); at >= 0; at = chunk.indexOf(LF, at + 1)) lines++;
      bytes += chunk.length;
      progress.update(Math.min(keys, lines), `${formatCount(bytes / 1_000_000)} MB`);
      yield chunk;
    }
  } finally {
    progress?.stop();
  }
  onEnd(keys ?? 0);
}

/** The number of keys in a backup's header; 0 if the file is not a backup. */
const totalIn = (chunk: Uint8Array): number =>
  Number(/^.*"keys":(\d+)/.exec(new TextDecoder().decode(chunk.subarray(0, 200)))?.[1] ?? 0);
