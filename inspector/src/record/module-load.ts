import type { TracedActor } from '../model/system/state.ts';

/** The name of the global symbol under which the Vite plugin counts the loads of modules, and names the running one. */
export const MODULE_LOADS = 'synod.loads';

/** Returns the module whose top level is running, if the Vite plugin has served it. */
export const currentLoad = (): TracedActor['load'] => Reflect.get(globalThis, Symbol.for(MODULE_LOADS))?.current;
