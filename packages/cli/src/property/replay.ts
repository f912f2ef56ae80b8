import { inFile } from '@synod/files/internal';
import { usageError } from '@synod/terminal/options';
import { EXIT, type Output } from '@synod/terminal/output';
import { parsePropertyReplay, replayOnSystem, replayProperty } from '@synod/testgen/internal';
import { replayAppRun } from '../app/replay.ts';
import { openInspector } from '../inspect/run.ts';
import type { PropertyFile } from '../saved-runs/run-file.ts';
import { withAdapter } from './adapter.ts';
import { describePropertyReplay } from './describe.ts';
import { recordPropertyRun } from './recording.ts';
import { loadPropertySource } from './source.ts';

interface ReplayOptions {
  readonly module?: string;
  readonly adapter?: string;
  readonly deadline?: number;
  readonly port: number;
  readonly inspect?: boolean;
  readonly asTest?: string | boolean;
}

/** Replays a saved run of a machine. Returns the exit code. */
export async function replayProperties(
  { path, text }: PropertyFile,
  options: ReplayOptions,
  output: Output,
): Promise<number> {
  const file = inFile(path, () => parsePropertyReplay(text));
  if (file.run) return replayAppRun(path, file, options, output);
  if (options.asTest !== undefined && options.asTest !== false)
    throw usageError(
      `--as-test does not support replay files of synod property; write propertyTest(machine, { ${file.adapter ? 'adapter, ' : ''}seed: ${file.seed}, path: '${file.path}' }) with @synod/testgen instead.`,
    );
  const { subject, properties } = await loadPropertySource(options.module ?? file.module, file.seed, file);
  if (options.inspect) {
    await openInspector({ recording: await recordPropertyRun(path, file, subject, properties) }, options.port, output);
    return EXIT.ok;
  }
  const { adapter = file.adapter, deadline } = options;
  const replayed =
    adapter === undefined
      ? replayProperty(subject, file, { properties })
      : await withAdapter(adapter, (loaded) =>
          replayOnSystem(subject, loaded, file, deadline === undefined ? {} : { deadlineMs: deadline }),
        );
  const repeats = replayed.sameFailure && replayed.differsAt === undefined;
  output.result(describePropertyReplay(file, replayed), { ...file, repeats, ...replayed });
  return repeats ? EXIT.ok : EXIT.failed;
}
