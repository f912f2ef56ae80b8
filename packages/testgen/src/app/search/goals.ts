import { activeStates, type PureActorState, parentOf, pathTitle, stateTitle } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { sentEventTypesOf } from '../../payloads/sent-events.ts';
import type { MachineViolation } from '../../properties/property.ts';
import type { StepCause } from '../../steps/app-step.ts';
import { eventTitle } from '../../targets/titles.ts';
import { memoizeWeak } from '../../values/memoize.ts';
import type { App } from '../model/app.ts';
import { type AppMember, activeActorsOf } from '../model/member.ts';
import type { AppState, AppTransition, MemberStep } from '../model/state.ts';

export const NO_DEADLOCK = 'No deadlock';
export const NO_LOOPS = 'No endless loops';

/**
 * Something that the app must still achieve.
 * It is violated in a state from which no sequence of helpful steps achieves it.
 */
export interface Goal {
  readonly violation: MachineViolation;
  readonly helpful: readonly StepCause[];
  /** Whether a step achieves the goal although the next state has it again. */
  isProgress?(transition: AppTransition): boolean;
  /** Whether a step gives the goal up, so that no way to it leads through that step. */
  givesUp?(transition: AppTransition): boolean;
}

const UNAIDED: readonly StepCause[] = ['app', 'source'];
export const AIDED: readonly StepCause[] = [...UNAIDED, 'outside'];

const BUSY_LOOP: Goal = {
  violation: { property: NO_LOOPS, kind: 'loop', message: 'Timers with a delay of 0 keep setting each other.' },
  helpful: AIDED,
};

export function goalsOf(app: App, state: AppState): readonly Goal[] {
  const goals = [...state.awaited.keys()].map(({ name, kind }): Goal => {
    const message =
      kind === 'leadsTo'
        ? 'It is due, but no promise, timer, callback or message can make it hold any more.'
        : 'It never held, and no further steps can make it hold.';
    return { violation: { property: name, kind, message }, helpful: kind === 'leadsTo' ? UNAIDED : AIDED };
  });
  if ([...state.worlds.values()].some(({ open, status }) => status === 'active' && open.timers[0]?.dueMs === 0))
    goals.push(BUSY_LOOP);
  const deadlock = !app.options.ignore?.includes('deadlock') && state.down.length === 0 && deadlockOf(state);
  if (deadlock) app.coverage.used.add(NO_DEADLOCK);
  return deadlock ? [...goals, deadlock] : goals;
}

export const goalOf = (app: App, state: AppState, property: string): Goal | undefined =>
  goalsOf(app, state).find(({ violation }) => violation.property === property);

interface Waiter {
  readonly member: AppMember;
  readonly actor: PureActorState;
  /** The events of its active states. Those that the machine takes in any state are offers, so they do not count. */
  readonly awaits: readonly string[];
}

const awaitedIn = memoizeWeak((states: ReturnType<typeof activeStates>) =>
  states.flatMap((node) => (node.parent ? [...node.transitions.keys()] : [])),
);

/** Finds machines that wait in a cycle. They are deadlocked if none of them can ever take a transition again. */
function deadlockOf({ worlds }: AppState): Goal | undefined {
  let cycle: Waiter[] = [];
  for (const [member, world] of worlds)
    for (const actor of activeActorsOf(world))
      if (actor.kind === 'machine') cycle.push({ member, actor, awaits: awaitedIn(activeStates(actor.snapshot)) });
  if (cycle.length < 2) return undefined;
  for (let size = -1; size !== cycle.length;) {
    const all = cycle;
    size = all.length;
    cycle = all.filter(
      (one) => all.some((other) => awaitedFrom(one, other)) && all.some((other) => awaitedFrom(other, one)),
    );
  }
  if (cycle.length === 0) return undefined;
  const titleOf = ({ member, actor }: Waiter) => pathTitle(actor.path) || member.name || stateTitle(member.machine.id);
  const waits = cycle.map((one) => {
    const type = cycle.map((other) => awaitedFrom(one, other)).find(Boolean) as string;
    return `${titleOf(one)} waits for "${eventTitle(type)}"`;
  });
  const message = `${waits.join(', ')}, and nothing else can move them.`;
  const hasMoved = ({ member, result }: MemberStep) =>
    cycle.some((each) => each.member === member && result?.transitions.some(({ actor }) => actor === each.actor.path));
  const violation = { property: NO_DEADLOCK, kind: 'deadlock', message } as const;
  return { violation, helpful: AIDED, isProgress: ({ members }) => members.some(hasMoved) };
}

/** Returns an event type that one machine waits for and the other can send. */
function awaitedFrom(one: Waiter, other: Waiter): string | undefined {
  if (one === other) return undefined;
  const { ref } = other.actor;
  const { up, down, remote } = sentEventTypesOf(ref.logic as AnyStateMachine);
  if (one.member !== other.member) return one.awaits.find((type) => remote.includes(type));
  if (parentOf(ref) !== one.actor.ref) return one.awaits.find((type) => down.includes(type));
  return one.awaits.find((type) => up.includes(type) || type === `xstate.done.actor.${ref.id}`);
}
