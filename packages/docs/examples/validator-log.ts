import { createPayloads, createSubject } from '@synod/testgen';
import { LogValidator } from '@synod/validator/log';
import { createMachine } from 'xstate';

const door = createMachine({ initial: 'closed', states: { closed: { on: { OPEN: 'open' } }, open: {} } });
const validator = new LogValidator(createSubject(door), createPayloads(door));
validator.next({ event: { type: 'OPEN' }, state: 'open' });
console.log(validator.verdict().valid); // true
