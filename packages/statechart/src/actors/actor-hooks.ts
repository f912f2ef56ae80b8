import type { AnyActorRef } from 'xstate';

/** The function through which a system delivers its actors' events. It marks the sender's place in a call stack. */
export const relayFunctionOf = (system: object): (() => void) => Reflect.get(system, '_relay');

interface ExecutableAction {
  readonly type: string;
  readonly params: unknown;
  readonly exec?: unknown;
}

/** Passes each action of an actor to `around`, which may execute it. */
export function wrapActorActions(actor: AnyActorRef, around: (action: ExecutableAction, execute: () => void) => void) {
  const scope: { actionExecutor(action: ExecutableAction): void } = Reflect.get(actor, '_actorScope');
  const execute = scope.actionExecutor;
  scope.actionExecutor = (action) => around(action, () => execute(action));
}

/** Runs around the computation of a snapshot. `args` are those of `transition` or `getInitialSnapshot`. */
export type StepWrapper = <T>(actor: object, step: () => T, isStart: boolean, args: readonly unknown[]) => T;

/** Runs `around` for each snapshot that an actor of a tree computes. Returns false for one of XState's own actors. */
export function wrapTreeSteps(actor: object, around: StepWrapper): boolean {
  return 'isOpen' in actor && Reflect.set(actor, 'stepWrapper', around);
}

/** Makes an actor execute only the actions that `shouldRun` accepts. */
export function filterActorActions(
  actor: AnyActorRef,
  shouldRun: (type: string, isImplemented: boolean) => boolean,
): void {
  wrapActorActions(actor, ({ type, exec }, execute) => {
    if (shouldRun(type, Boolean(exec))) execute();
  });
}

/** The place where XState's constructor announces an actor. Bundlers and minifiers keep these names. */
const ANNOUNCEMENT = /(\._sendInspectionEvent\(\{\s*type:\s*["'`]@xstate\.actor["'`],\s*actorRef:\s*)this\b/g;

/** Rewrites XState's code so that each new actor passes through the function named `hook`, which must return it. */
export const hookActorConstructor = (code: string, hook: string): string =>
  code.replace(ANNOUNCEMENT, `$1${hook}(this)`);

/** Whether code has XState 6's constructor. It announces an actor with its parent, and only if it has an inspector. */
export const hasActorOfXState6 = (code: string): boolean =>
  new RegExp(`${ANNOUNCEMENT.source},\\s*parentRef:`).test(code);
