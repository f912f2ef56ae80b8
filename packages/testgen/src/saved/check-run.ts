import { SynodError } from '@synod/protocol';
import { joinEscaped } from '@synod/protocol/internal/values';
import { checkOptions, checkSupported } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { APP_OPTIONS, type AppOptions, appOptionsError } from '../app/model/options.ts';
import type { AppRun } from '../app/model/result.ts';
import { describeAppFailure } from '../app/search/describe.ts';
import { replayRun } from '../findings/replay.ts';
import type { MachineProperty, MachineViolation } from '../properties/property.ts';
import { describeFailure } from '../random/describe.ts';
import { type PropertyRun, walkAgain } from '../random/replay.ts';
import { createSubject } from '../world/subject.ts';
import { shownAppRun } from './run-secrets.ts';

/**
 * The run of a regression test.
 * For `synod property`, it has the kind of the violation, and `hosted` for a protocol's machine.
 */
export type RegressionRun =
  | AppRun
  | (AppRun & { readonly command: 'property'; readonly kind: MachineViolation['kind']; readonly hosted?: boolean });

/**
 * A regression test for a run that `synod check`, `sim` or `property` has found.
 * @throws Error if the run still violates its property.
 * @throws SynodError `NOTHING_JUDGED` if no step is possible any more.
 */
export function checkRun(machine: AnyStateMachine, run: RegressionRun, options: AppOptions = {}): void {
  checkSupported(machine);
  if (!('command' in run)) {
    const failure = replayRun(machine, run, options);
    if (failure) throw new Error(joinEscaped(describeAppFailure(shownAppRun(failure, machine, options))));
    return;
  }
  checkOptions('checkRun', options, APP_OPTIONS);
  const { property, kind, input, steps } = run;
  const properties = (options.properties ?? []) as readonly MachineProperty[];
  if (!['error', 'loop', 'real', 'roundTrip'].includes(kind) && !properties.some(({ name }) => name === property))
    throw appOptionsError(`there is no property "${property}"`);
  const saved = { broken: { property, kind }, input, steps, seed: 1, real: kind === 'real' } as PropertyRun;
  const walk = walkAgain(createSubject(machine, { hosted: run.hosted ?? false }), saved, {
    properties,
    values: options.cases ?? {},
  });
  const found = walk.broken.find(({ broken }) => broken.property === property);
  if (found)
    throw new Error(
      joinEscaped(describeFailure({ ...found.broken, ...walk.explain(), ...found, foundIn: 0, path: '' })),
    );
  if (steps.length > 0 && walk.steps.length === 0)
    throw new SynodError('NOTHING_JUDGED', 'No step of the run is possible any more; check the machine again.');
}
