import { machineAdapter, play } from '@synod/testgen/play';
import { createMachine } from 'xstate';

const lamp = createMachine({ initial: 'off', states: { off: { on: { PUSH: 'on' } }, on: {} } });
await play(machineAdapter(lamp), { start: { state: 'off' }, steps: [{ send: { type: 'PUSH' }, state: 'on' }] });
