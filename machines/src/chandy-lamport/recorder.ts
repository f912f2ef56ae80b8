import { defineProtocol } from '@synod/protocol';
import { setup } from 'xstate';
import { figure } from './figure.ts';
import { marker } from './messages.ts';
import { actions, guards, recorderStates, recorderTransitions, types } from './rules.ts';

/** Chandy and Lamport, *Distributed Snapshots: Determining Global States of Distributed Systems* (1985). */
const machine = setup({ types, guards, actions }).createMachine({
  id: 'recorder',
  context: ({ input: { self } }) => ({ self, state: null, recordings: {}, ended: [] }),
  on: recorderTransitions,
  initial: 'idle',
  states: recorderStates,
});

/**
 * The snapshot protocol of a node. The runtime records the node's state and forwards incoming messages to this actor.
 */
export const recorder = defineProtocol({
  name: 'chandy-lamport',
  machine,
  messages: { Marker: marker },
  view: { cut: { event: 'recording', field: 'snapshot' }, ...figure },
});
