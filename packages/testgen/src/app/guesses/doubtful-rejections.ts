// Decides whether a missing `onError` is a violation or a guess.
import { isMachine, isSqlActor } from '@synod/statechart/internal';
import { codeOfLogic } from '../../code/actor-code.ts';
import { isCallable } from '../../code/source.ts';
import type { AppStep } from '../../steps/app-step.ts';
import { throwsAtOnce } from '../../summary/actions.ts';
import { alwaysShowsRejection, showsRejection } from '../../summary/rejections.ts';
import type { App } from '../model/app.ts';
import type { AppState } from '../model/state.ts';
import { lastOf, type TakenRun } from '../search/confirm.ts';
import type { Guess } from '../search/search.ts';
import { hasErrorHandler } from '../steps/failing-actors.ts';
import { titleOfActor } from '../steps/step-payload.ts';
import {
  guessOfValue,
  type InventedSource,
  type InventedValue,
  inventedValuesOf,
  isInvented,
  routeOf,
  undescribedValueOf,
  variationsOf,
} from './invented-values.ts';
import { isUntyped, partsIn, withUsedFields } from './parts.ts';
import { examineError } from './run-error.ts';

/** Returns a guess if nothing shows that the promise which fails at the end of a run can do so. */
export function doubtfulRejectionIn(app: App, run: TakenRun, message: string): Guess | undefined {
  const rejection = rejectionAtEndOf(app, run);
  if (!rejection) return undefined;
  const doubt = doubtAbout(rejection);
  if (!doubt) return inventedCauseOf(rejection, app, run, message);
  const { actor, cases } = rejection;
  return {
    text: `a failure of ${titleOfActor(actor)}, ${doubt}; give its errors, or [] for none, as the cases ${cases}`,
    cases,
    isAssumed: true,
    excludes: (other, state, choice) => {
      const same = undeclaredRejectionOf(other, state, choice);
      // With another input, the same code may show a rejection.
      return same?.cases === cases && codeOf(same) === codeOf(rejection) && doubtAbout(same) !== undefined;
    },
  };
}

function rejectionAtEndOf(app: App, run: TakenRun): InventedValue | undefined {
  const { step } = lastOf(run);
  const before = run.at(-2);
  return step && before && undeclaredRejectionOf(app, before.state, step);
}

/** Finds an invented value without which the promise's input does not lead its code to the error. */
function inventedCauseOf(rejection: InventedValue, app: App, run: TakenRun, message: string): Guess | undefined {
  const code = codeOf(rejection);
  const { logic, options } = rejection.actor.ref;
  if (!isCallable(code) || isSqlActor(logic) || alwaysShowsRejection(code, options.input)) return undefined;
  const error = examineError(app, run, message);
  const filled = withUsedFields(app);
  const changesOf = (source: InventedSource) => [
    ...partsIn(source.value).flatMap((part) => (isUntyped(source.shape, part) ? { part, other: filled } : [])),
    ...variationsOf(source),
  ];
  for (const source of inventedValuesOf(app, run).filter(({ isLast }) => !isLast))
    for (const { part, other } of changesOf(source).filter((each) => isInvented(error, source, each.part))) {
      const again = source.runWith(part.replace(other));
      const same = routeOf(again) === routeOf(run) && rejectionAtEndOf(app, again);
      if (same && doubtAbout(same)) return guessOfValue(source, [part.path]);
    }
  return undefined;
}

/** Cases, a schema, a fake and a handler each declare that a promise can reject. */
function undeclaredRejectionOf(app: App, state: AppState, step: AppStep): InventedValue | undefined {
  const invented = 'fail' in step ? undescribedValueOf(app, state, step) : undefined;
  const world = invented && state.worlds.get(invented.member);
  if (!world || invented.actor.kind !== 'promise' || hasErrorHandler(invented.actor, world)) return undefined;
  return state.calls.some(({ ref }) => ref === invented.actor.ref) ? undefined : invented;
}

const codeOf = ({ actor }: InventedValue): unknown => codeOfLogic(actor.ref.logic);

function doubtAbout(rejection: InventedValue): string | undefined {
  const { actor, receiver } = rejection;
  const code = codeOf(rejection);
  const machine = receiver?.ref.logic;
  if (!isCallable(code)) return undefined;
  const isReplaceable = isMachine(machine) && Object.hasOwn(machine.implementations.actors, actor.src ?? '');
  if (isReplaceable && throwsAtOnce(code)) return 'whose code is a placeholder for provide';
  return isSqlActor(actor.ref.logic) || showsRejection(code, actor.ref.options.input)
    ? undefined
    : 'which its code does not show';
}
