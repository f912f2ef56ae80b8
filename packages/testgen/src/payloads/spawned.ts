import { fitsDescriptor, machineAndDescendants } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { unlistedMachinesOf } from '../summary/used.ts';
import { eventDescriptorsOf } from '../world/unhandled.ts';
import { type MachineTypes, type TypeShape, unionShape } from './types/shape.ts';

interface Receiver {
  readonly machine: AnyStateMachine;
  readonly declared: TypeShape | undefined;
  /** Whether the type is that of a machine which is spawned directly. */
  readonly isOfSpawned?: true;
}

/**
 * Returns the machine whose code reads an event, and the type of its payload. An event that neither the root nor its
 * listed children name belongs to a machine that is spawned directly.
 */
export function receiverOf(root: AnyStateMachine, types: MachineTypes | undefined, type: string): Receiver {
  const names = (machine: AnyStateMachine) => eventDescriptorsOf(machine).includes(type);
  const declared = types?.events.get(type);
  if (machineAndDescendants(root).some(names)) return { machine: root, declared };
  const spawned = unlistedMachinesOf(root).find(names);
  // The types may include those of machines that only other parts of the program spawn.
  const fits = (events: ReadonlyMap<string, TypeShape>) =>
    !spawned || eventDescriptorsOf(spawned).every((each) => isDeclaredIn(events, each));
  const shapes = (types?.spawnedEvents ?? []).filter(fits).flatMap((events) => events.get(type) ?? []);
  if (declared || shapes.length === 0) return { machine: spawned ?? root, declared };
  return { machine: spawned ?? root, declared: unionShape(shapes), isOfSpawned: true };
}

const isDeclaredIn = (events: ReadonlyMap<string, TypeShape>, descriptor: string): boolean =>
  descriptor.startsWith('xstate.') || [...events.keys()].some((type) => fitsDescriptor(type, descriptor));
