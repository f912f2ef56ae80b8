import { engineFor } from '@synod/statechart';
import { createMachine } from 'xstate';

const engine = engineFor(createMachine({ initial: 'off', states: { off: { on: { PUSH: 'on' } }, on: {} } }));
const first = engine.initial(undefined);
const { snapshot, effects } = engine.step(first.snapshot, { type: 'PUSH' });
console.log(snapshot.value, effects); // on []
