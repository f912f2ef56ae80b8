import { entities } from '@synod/entities';
import { replicatedStore } from '@synod/entities/replicated';
import type { ClusterSystem } from '@synod/runtime';
import type { AnyStateMachine } from 'xstate';

// Call this on each of the three nodes, with the names of the two others.
export const startOrders = (system: ClusterSystem, machine: AnyStateMachine, peers: string[]) =>
  entities({ system, name: 'orders', machine, store: replicatedStore({ peers }) });
