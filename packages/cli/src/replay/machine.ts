import { describeLoading } from '@synod/files/internal/modules';
import { forTerminal } from '@synod/terminal/escape';
import { EXIT, failureLine, type Output, successLine } from '@synod/terminal/output';
import {
  type AnyAdapter,
  describeAppFailure,
  type PropertyReplayed,
  type PropertyRun,
  replayOnSystem,
  secretsOfRun,
  shownAppRun,
  shownRun,
} from '@synod/testgen/internal';
import type { MachineRun } from '@synod/workbench/saved-runs/machine-run';
import { withAdapter } from '../property/adapter.ts';
import { describePropertyReplay } from '../property/describe.ts';
import { type LoopReporter, watchForLoops } from '../property/loop-watch.ts';

export interface MachineReplayFlags {
  readonly setup?: string | undefined;
  readonly adapter?: string;
  readonly deadline?: number;
}

/** Takes the saved run of a machine again, and prints the result. Returns whether the run still fails. */
export async function replayMachineRun(
  { file, subject, subjects, options, search, walk }: MachineRun,
  { adapter = file.adapter, deadline }: MachineReplayFlags,
  output: Output,
): Promise<boolean> {
  for (const note of describeLoading(subjects.module)) output.remark(forTerminal(note));
  if (file.command === 'property') {
    const limit = deadline === undefined ? {} : { deadlineMs: deadline };
    const report = (replayed: PropertyReplayed) => {
      const repeats = replayed.sameFailure && replayed.differsAt === undefined;
      const copies = secretsOfRun(file);
      const saved = { ...shownRun(file, copies), broken: shownRun(file.broken, copies) };
      const now = {
        ...shownRun(replayed, copies),
        ...(replayed.broken && { broken: shownRun(replayed.broken, copies) }),
      };
      output.result(describePropertyReplay(saved, now), { ...saved, repeats, ...now });
      return replayed.broken !== undefined;
    };
    if (!adapter) return report(walk());
    const onLoop: LoopReporter = ({ property, kind, message, steps }) =>
      report({ broken: { property, kind, message }, sameFailure: steps.length === file.steps.length })
        ? EXIT.failed
        : EXIT.ok;
    const replay = (watched: AnyAdapter) => replayOnSystem(subject, watched, file as PropertyRun, limit);
    return report(await withAdapter(adapter, (loaded) => watchForLoops(loaded, onLoop, replay)));
  }
  const found = search();
  const failure = found ? shownAppRun(found, subject.machine, options) : null;
  const saved = shownAppRun(file, subject.machine, options);
  const repeats = [failure?.property, `guess:${failure?.name}`].includes(file.broken.property);
  const verdict = repeats
    ? failureLine('The run repeats: it violates the same property again.')
    : (failure ? failureLine : successLine)(
        `The run does not repeat: it no longer violates "${forTerminal(file.broken.property)}".`,
      );
  const lines = failure ? describeAppFailure(failure) : [];
  output.result([...forTerminal(lines), verdict].join('\n'), { ...saved, run: saved.steps, repeats, failure });
  return failure !== null;
}
