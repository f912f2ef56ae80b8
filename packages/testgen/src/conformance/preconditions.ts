// Keeps the refused events that `play` skips out of plans, counts and reports.

import { SynodError } from '@synod/protocol';
import { fitsDescriptor, machineAndDescendants } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { type Refusals, sendsRefused } from '../play/refusals.ts';
import { isRefusal } from '../steps/step.ts';
import { eventDescriptorsOf } from '../world/unhandled.ts';
import { type ModelEdge, type ModelGraph, type ModelPath, stimuliOfPath } from './graph.ts';

export const isSent = (refusals: Refusals, { stimulus, taken }: ModelEdge): boolean =>
  !('send' in stimulus) || sendsRefused(refusals, stimulus.send.type) || !isRefusal(taken);

/** Removes the refused events that the adapter does not want. */
export function sendablePath(graph: ModelGraph, path: ModelPath, refusals: Refusals): ModelPath {
  const edges = path.edges.filter((edge) => isSent(refusals, edge));
  return (edges.length < path.edges.length && graph.run(path.input, stimuliOfPath({ edges }))) || path;
}

/** @throws SynodError `ADAPTER_INCOMPLETE` for an unknown event type. */
export function assertKnownRefusals(machine: AnyStateMachine, refusals: Refusals): void {
  if (typeof refusals !== 'object') return;
  const known = machineAndDescendants(machine).flatMap((each) => eventDescriptorsOf(each));
  const unknown = refusals.find((type) => !known.some((each) => fitsDescriptor(type, each)));
  if (unknown !== undefined)
    throw new SynodError(
      'ADAPTER_INCOMPLETE',
      `The adapter's "refusals" lists "${unknown}", but the model has no such event.`,
    );
}
