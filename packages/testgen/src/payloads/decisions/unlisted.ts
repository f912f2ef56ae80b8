import { functionsOn, isMachine, machineAndDescendants } from '@synod/protocol/internal';
import type { PureActorState } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { type Callable, nodesIn, parseFunction, propertyKeyName } from '../../code/source.ts';
import { readsOfFunction } from './flows.ts';
import { EVENT, variablesOf } from './scope.ts';

/** The code that runs in a check although no samples are inferred from it: reducers, and spawned machines that no `actors` lists. */
export class UnlistedLogic {
  readonly machines: readonly AnyStateMachine[];
  readonly reducers: readonly Callable[];

  constructor(roots: readonly AnyStateMachine[], actors: readonly PureActorState[]) {
    const listed = new Set(roots.flatMap(machineAndDescendants));
    const logics = new Set<unknown>(actors.filter(({ path }) => path !== '').map(({ ref }) => ref.logic));
    this.machines = [...logics].filter(isMachine).filter((each) => !listed.has(each));
    const reducers = actors.filter(({ kind }) => kind === 'transition').map(({ ref }) => Object(ref.logic).config);
    this.reducers = [...new Set(reducers)].filter((each) => typeof each === 'function');
  }

  /** Returns the functions that may read the payload of an event type. */
  readersOf(type: string): readonly Callable[] {
    const handlers = this.machines.flatMap((each) => functionsOn(each, type)).flatMap(({ fn, params }) => [fn, params]);
    return [
      ...handlers.filter((each): each is Callable => readsOfFunction(each).includes(EVENT)),
      ...this.reducers.filter(readsPayload),
    ];
  }
}

/** Whether a reducer may read more of its event than the type. */
function readsPayload(reducer: Callable): boolean {
  const syntax = parseFunction(reducer);
  if (!syntax || syntax.params[0]?.type === 'RestElement') return true;
  const event = syntax.params[1];
  if (event?.type === 'ObjectPattern')
    return event.properties.some((each) => each.type !== 'Property' || propertyKeyName(each.key) !== 'type');
  if (event?.type !== 'Identifier') return event !== undefined;
  const ofType = nodesIn(syntax.body).filter(
    (node) =>
      node.type === 'MemberExpression' &&
      propertyKeyName(node.object) === event.name &&
      propertyKeyName(node.property) === 'type',
  );
  return variablesOf(syntax).filter((name) => name === event.name).length > ofType.length;
}
