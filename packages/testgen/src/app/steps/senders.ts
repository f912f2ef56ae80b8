// A sender is a promise, callback or observable whose code can reach an actor without `sendBack`. That code is not run.
import { isPlain } from '@synod/protocol/internal/values';
import { activeStates, fitsDescriptor, type PureActorState } from '@synod/statechart/internal';
import type { AnyStateMachine, EventObject } from 'xstate';
import { codeOfLogic } from '../../code/actor-code.ts';
import { typesWrittenIn } from '../../code/event-types.ts';
import { literalFieldsOf } from '../../code/literal-fields.ts';
import { stateNodesOf } from '../../code/machine-parts.ts';
import { type Callable, isCallable, nodesIn, parseFunction } from '../../code/source.ts';
import { withFieldValues } from '../../payloads/compose.ts';
import { canReachActor, holdsActor } from '../../summary/actions.ts';
import { partsOf } from '../../summary/reference.ts';
import { summaryOf } from '../../summary/summary.ts';
import { distinctByValue } from '../../values/identity.ts';
import { memoizeWeak } from '../../values/memoize.ts';
import { internFunction } from '../../values/refs.ts';
import { isStub } from '../../values/returns.ts';
import { withCountedReads } from '../../world/skipped-code.ts';
import { eventDescriptorsOf } from '../../world/unhandled.ts';
import type { App } from '../model/app.ts';
import { isInStages } from '../model/limits.ts';
import type { AppMember } from '../model/member.ts';
import { isWithin } from '../model/waiting-states.ts';
import { titleOfActor } from './step-payload.ts';

const keyOf = ({ name }: AppMember, { path, src }: PureActorState) => `${name} ${path} ${src}`;

export const isSender = ({ senders }: App, member: AppMember, actor: PureActorState): boolean =>
  senders.size > 0 && senders.has(keyOf(member, actor));

/** If an actor is a sender, records what is assumed about it. Only the default check gives a verdict on that. */
export function noteSender(app: App, member: AppMember, actor: PureActorState, parent?: PureActorState): void {
  const isKnown = isSender(app, member, actor);
  if (app.isOffRecord || !(isKnown || maySend(app, actor))) return;
  const name = titleOfActor(actor);
  if (!parent || !isInStages(app.options))
    app.addNamedGap(
      `actor:${name}`,
      `The code of ${name} can send to an actor, and is not run; give the events for its parent as "relay" cases, or [] if it sends none.`,
    );
  if (isKnown || !parent) return;
  app.senders.add(keyOf(member, actor));
  const types = typesOfSender(actor, parent);
  const events = types.length > 0 ? `${types.join(', ')} to its parent` : 'events that also come from outside';
  app.assumptions.add(
    'code',
    `The code of ${name} is taken to send only ${events}; for "holds", give its events as "relay" cases.`,
  );
  for (const type of types) if (!isHandledElsewhere(type, actor, parent)) app.noteSent(member, type, parent.path);
}

/** Whether an actor's code can send to another actor. Without one in its input, it would need an outer variable. */
function maySend(app: App, { ref }: PureActorState): boolean {
  const code = codeOfLogic(ref.logic);
  const { input } = ref.options;
  if (!isCallable(code)) return false;
  const ask = () => withCountedReads(() => canReachActor(code, [{ input, self: ref, system: ref.system }]));
  return holdsActor(input) ? ask() : app.coverage.sendQuestion.about(code, ask) === true;
}

/** Whether a state without the actor expects an event. A listener that a promise has left behind may send it. */
function isHandledElsewhere(type: string, { ref }: PureActorState, parent: PureActorState): boolean {
  const owner = activeStates(parent.snapshot).find(({ invoke }) => invoke.some(({ id }) => id === ref.id));
  if (!owner) return false;
  return stateNodesOf(owner.machine.root)
    .filter((node) => !isWithin(node, owner) && !isWithin(owner, node))
    .some(({ transitions }) => [...transitions.keys()].some((each) => fitsDescriptor(type, each)));
}

const eventsIn = memoizeWeak((fn: Callable) => {
  const { functions, sends } = summaryOf(fn);
  const code = [...new Set([fn, ...functions])];
  const nodes = code.flatMap((each) => parseFunction(each) ?? []).flatMap(nodesIn);
  const sent = [...sends.values()].flatMap((types) => [...types].flatMap((type) => type ?? []));
  return {
    types: [...sent, ...code.flatMap(typesWrittenIn)],
    literals: nodes.flatMap((node) => (node.type === 'ObjectExpression' ? literalFieldsOf(node) : [])),
  };
});

/** Reads the events in an actor's code, in the functions of its input, and in their helpers. */
const eventsOf = memoizeWeak(({ logic, options }: PureActorState['ref']) => {
  const parts = new Set<unknown>([codeOfLogic(logic), options.input]);
  for (const part of parts) if (isPlain(part)) for (const each of partsOf(part)) parts.add(each);
  const read = [...parts].filter(isCallable).flatMap((fn) => (isStub(fn) ? [] : eventsIn(internFunction(fn))));
  return {
    types: [...new Set(read.flatMap(({ types }) => types))],
    literals: read.flatMap(({ literals }) => literals).filter((fields) => fields.has('type')),
  };
});

/** Returns the event types that a sender's code names, and that its parent handles in some state. */
export function typesOfSender({ ref }: PureActorState, parent: PureActorState): readonly string[] {
  const handled = eventDescriptorsOf(parent.ref.logic as AnyStateMachine);
  return eventsOf(ref).types.filter((type) => handled.some((each) => fitsDescriptor(type, each)));
}

/** Gives the samples of one event type the literals that a sender writes, unless the type has cases. */
export function withFieldsOfSender(
  member: AppMember,
  { ref }: PureActorState,
  samples: readonly EventObject[],
): readonly EventObject[] {
  const type = samples[0]?.type ?? '';
  const written = eventsOf(ref).literals.filter((fields) => fields.get('type') === type);
  if (written.length === 0 || member.payloads.slots.event(type).cases) return samples;
  return distinctByValue(
    written.flatMap((fields) => samples.map((each) => withFieldValues(each, fields) as EventObject)),
  );
}
