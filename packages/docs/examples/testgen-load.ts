import { loadMachine } from '@synod/testgen/load';

const { machine } = await loadMachine(new URL('./checkout.ts#checkoutMachine', import.meta.url));
console.log(machine.id);
