import { checkOptions } from '@synod/statechart/internal';
import { isHostedPromise } from '@synod/statechart/internal/host';
import type { AnyActorLogic, AnyStateMachine } from 'xstate';
import type { EntitiesOptions, PromisePolicy } from '../api/types.ts';
import { entityInvalidError } from '../shared/errors.ts';

const MINIMA = { attempts: 1, backoffMs: 0, concurrency: 1 } as const;

/** The names of the promises of a machine, and of the machines within it. */
function promiseNamesOf(root: AnyStateMachine): Set<string> {
  const names = new Set<string>();
  const machines = new Set([root]);
  for (const { implementations, root: top } of machines) {
    const named = Object.entries<AnyActorLogic>(implementations.actors as never);
    const states = [top];
    for (const state of states) states.push(...Object.values(state.states));
    const inline = states.flatMap(({ config }) => config.invoke ?? []).map(({ src }) => src);
    for (const [name, logic] of named) if (logic && isHostedPromise(logic)) names.add(name);
    for (const logic of [...inline, ...named.map(([, each]) => each)] as AnyStateMachine[])
      if (logic?.implementations) machines.add(logic);
  }
  return names;
}

/** Checks the option `actors`. @throws SynodError `ENTITY_INVALID`. */
export function readPromisePolicies({ machine, actors }: EntitiesOptions): ReadonlyMap<unknown, PromisePolicy> {
  if (actors === undefined) return new Map();
  const example = 'use an object such as { charge: { attempts: 3 } }';
  if (typeof actors !== 'object' || !actors) throw entityInvalidError('option actors', example);
  const names = promiseNamesOf(machine);
  for (const [name, policy] of Object.entries(actors)) {
    const invalid = (field: string, advice: string) => entityInvalidError(`option actors.${name}${field}`, advice);
    if (!names.has(name))
      throw invalid('', `name a promise of the machine's setup: ${[...names].join(', ') || 'it has none'}`);
    if (typeof policy !== 'object' || !policy) throw invalid('', example);
    const refuse = ({ key, advice }: { key: string; advice: string }) => {
      throw invalid(`.${key}`, advice);
    };
    checkOptions(`actors.${name}`, policy, 'attempts backoffMs retryIf concurrency', { refuse });
    for (const [field, least] of Object.entries(MINIMA)) {
      const value = policy[field as keyof typeof MINIMA] ?? least;
      if (!Number.isSafeInteger(value) || value < least) throw invalid(`.${field}`, `use a whole number from ${least}`);
    }
    if (policy.retryIf !== undefined && typeof policy.retryIf !== 'function')
      throw invalid('.retryIf', 'use a function');
    if (policy.attempts === undefined && (policy.retryIf ?? policy.backoffMs) !== undefined)
      throw invalid('', 'set attempts too');
  }
  return new Map(Object.entries(actors));
}
