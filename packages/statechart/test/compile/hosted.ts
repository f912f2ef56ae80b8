import type { AnyStateMachine } from 'xstate';
import { type ActorHost, HostedActor } from '../../src/hosting.ts';

const ignore = () => {};
const HOST: ActorHost = {
  defersEffects: true,
  wallTime: () => 1_000,
  setTimer: () => ({ cancel: ignore }),
  request: ignore,
  log: ignore,
  inspect: ignore,
};

export function start(machine: AnyStateMachine): HostedActor {
  const actor = new HostedActor(machine, 'a', { input: undefined }, HOST);
  actor.runEffects(actor.start());
  return actor;
}

/** Returns logic whose steps XState takes, because its functions are out of the tree's reach. */
export function interpreted(machine: AnyStateMachine): AnyStateMachine {
  const { transition, getInitialSnapshot } = machine;
  const own = {
    transition: (...args: Parameters<typeof transition>) => transition(...args),
    getInitialSnapshot: (...args: Parameters<typeof getInitialSnapshot>) => getInitialSnapshot(...args),
  };
  return { ...machine, ...own } as never;
}
