import { fingerprintOf } from '@synod/statechart/internal';
import type { AnyStateMachine, AnyStateNode } from 'xstate';
import { Turns } from './turns.ts';

const idsOf = ({ id, states }: AnyStateNode): unknown[] => [id, Object.values(states).map(idsOf)];

/**
 * Stands for the table, which `load` and `save` do not show. An app may make its functions and its machine anew for
 * each request, but the states and the events stay the same.
 */
export const chartOf = ({ root, events }: AnyStateMachine): string => fingerprintOf([idsOf(root), events]) as string;

/** What the stored machines of one process share. */
export class Process {
  readonly turns = new Turns();
  /** Names it in the marks of its writes. It is drawn at the first call, because a worker cannot do so earlier. */
  writer: string | undefined;
}
