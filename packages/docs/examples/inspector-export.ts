import { mermaidChart } from '@synod/inspector/export';
import { chartOf } from '@synod/protocol';
import { createMachine } from 'xstate';

const door = createMachine({ initial: 'closed', states: { closed: { on: { OPEN: 'open' } }, open: {} } });
console.log(mermaidChart(chartOf(door)));
