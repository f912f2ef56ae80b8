import type { App } from '../model/app.ts';
import { actorsIn } from '../model/state.ts';
import { lastOf, type TakenRun } from '../search/confirm.ts';
import type { Guess } from '../search/search.ts';
import { payloadOfStep } from '../steps/step-payload.ts';
import { inventedValuesOf, keepsRoute } from './invented-values.ts';
import { isDeclared, partsIn } from './parts.ts';

const ANOTHER_NAME = 'another name';

const eventsOf = (app: App, run: TakenRun) => inventedValuesOf(app, run).filter(({ field }) => field === 'send');

/** Finds an invented text that names an actor: a system id that is taken, or the logic of an actor that fails. */
export function actorNameIn(app: App, run: TakenRun): Guess | undefined {
  const { step, members } = lastOf(run);
  const before = run.at(-2)?.state;
  const isTaken = members.some(({ failure }) => failure?.place === 'SYSTEM_ID_TAKEN');
  const failed = step && before && 'fail' in step ? payloadOfStep(app, before, step)?.actor : undefined;
  if (!isTaken && !failed) return undefined;
  for (const { value, shape, cases, isLast, runWith } of eventsOf(app, run))
    for (const part of partsIn(value)) {
      if (typeof part.value !== 'string' || part.path === '.type' || isDeclared(shape, part)) continue;
      if (failed ? failed.src !== part.value : !isLast) continue;
      const again = runWith(part.replace(ANOTHER_NAME));
      const isCause = failed
        ? again.some(({ state }) => actorsIn(state).some(({ src }) => src === ANOTHER_NAME))
        : keepsRoute(run, again) && !lastOf(again).isFatal;
      const text = `an invented name of an actor (${part.path.slice(1)}); give real values as the cases ${cases}`;
      if (isCause) return { text, cases };
    }
  return undefined;
}
