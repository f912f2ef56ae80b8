import { describeUserCause, missingGlobalAdvice } from '@synod/files/internal/modules';
import { SynodError } from '@synod/protocol';
import { truncateText } from '@synod/protocol/internal/trace';
import { describeError } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { displayValueOnOneLine } from '../values/literal.ts';
import { callFactory, type MachineFactory, type MachineRecipe, toMachine } from './to-machine.ts';

/**
 * Whether a function seems to create a machine, by its source code or its name.
 * Only such a function is called without being named.
 */
export function isLikelyFactory(value: unknown, name: string): boolean {
  if (typeof value !== 'function' || /^use[A-Z]/.test(value.name)) return false;
  const source = Function.prototype.toString.call(value);
  return (
    /\bcreateMachine\)?\(|\.provide\(/.test(source) ||
    /^(create|make|build|get)\w*Machine(Config)?$|machineFactory$/i.test(name)
  );
}

/**
 * Returns the machine of an export.
 * A factory is called with `given`, or else with the first inferred arguments that it accepts.
 * @throws SynodError `FACTORY_FAILED`, and as `toMachine`.
 */
export async function machineOfExport(
  exported: unknown,
  file: string,
  name: string,
  given: readonly unknown[] | undefined,
): Promise<{ readonly machine: AnyStateMachine; readonly recipe?: MachineRecipe }> {
  if (typeof exported !== 'function') {
    if (given) throw new SynodError('FACTORY_FAILED', `${name} of ${file} is not a function; remove the arguments.`);
    const machine = toMachine(exported, name === 'default' ? file : `${name} of ${file}`);
    return machine === exported ? { machine } : { machine, recipe: {} };
  }
  const factory = exported as MachineFactory;
  // Generated tests give the arguments, so they need not load the inference.
  const attempts = given ? [given] : await (await import('./arguments.ts')).inferFactoryArguments(factory, file, name);
  const errors: unknown[] = [];
  for (const args of attempts) {
    let result: unknown;
    let value: unknown;
    try {
      result = callFactory(factory, args);
      value = await result;
    } catch (error) {
      errors.push(error);
      continue;
    }
    return {
      machine: toMachine(value, `The result of ${name} of ${file}`),
      recipe: { args, isAsync: value !== result },
    };
  }
  const [cause] = errors;
  const call = `${name}(${truncateText(displayValueOnOneLine(attempts[0]).slice(1, -1), 200)})`;
  const remedy =
    missingGlobalAdvice(cause) ??
    `Give its arguments as JSON, as in '${file}#${name}(3, "a")', or export the machine that it returns.`;
  throw new SynodError(
    'FACTORY_FAILED',
    `${call} throws an error: ${describeUserCause(cause) ?? describeError(cause)}. ${remedy}`,
    { cause },
  );
}
