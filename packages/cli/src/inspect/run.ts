import type { Output } from '@synod/terminal/output';
import { type InspectorContent, type LabModelOptions, labOfModel } from '@synod/workbench/labs/labs';
import { contentOfRun, longTrace } from '@synod/workbench/labs/open-run';
import { loadNamedSpecification } from '@synod/workbench/load/specifications';
import { type PropertyFile, type RunFile, readAnyRun } from '@synod/workbench/saved-runs/run-file';
import { runInspector } from './live.ts';

export interface InspectOptions {
  readonly port: number;
  /** The module of the run's protocol, if the protocol is not built in. */
  readonly module?: string;
}

/** Opens the file of a run in the inspector until Ctrl-C. A large trace is read on demand. */
export async function inspectPath(path: string, options: InspectOptions, output: Output): Promise<void> {
  const recording = longTrace(path);
  if (recording) await openInspector({ recording }, options.port, output);
  else await inspectFile(path, readAnyRun(path), options, output);
}

/** Opens a run in the inspector until Ctrl-C. */
export async function inspectFile(
  path: string,
  run: RunFile | PropertyFile,
  options: InspectOptions,
  output: Output,
): Promise<void> {
  await openInspector(await contentOfRun(path, run, options.module, (why) => output.remark(why)), options.port, output);
}

/** Opens a model in the inspector, to step through it, until Ctrl-C. */
export async function inspectModel(
  protocol: string,
  choice: LabModelOptions,
  port: number,
  output: Output,
): Promise<void> {
  await openInspector(labOfModel(await loadNamedSpecification(protocol), choice), port, output);
}

export async function openInspector({ recording, lab }: InspectorContent, port: number, output: Output): Promise<void> {
  await runInspector({ port, recording, ...(lab && { lab }) }, (inspector) => {
    const url = inspector.newUrl();
    output.result(url, { url });
    output.remark('Open this URL in a browser; it works once. Press Ctrl-C to stop.');
  });
}
