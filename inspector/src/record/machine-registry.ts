import type { MachineExport, NamedAction } from '@synod/protocol/internal/trace';
import type { AnyStateMachine } from 'xstate';
import { withoutCodeSecrets } from './code-secrets.ts';
import type { RecordingOptions } from './options.ts';

/** The name of the global symbol under which the Vite plugin registers machines, by their `config`. */
export const MACHINE_REGISTRY = 'synod.machines';

type Registry = WeakMap<object, MachineExport & Pick<AnyStateMachine, 'implementations'>>;

/** Finds the module that defines a machine. */
export function machineExportOf({ config, implementations }: AnyStateMachine): MachineExport | undefined {
  const registered = (Reflect.get(globalThis, Symbol.for(MACHINE_REGISTRY)) as Registry | undefined)?.get(config);
  if (!registered) return undefined;
  const { implementations: own, drawingFiles, ...exported } = registered;
  const replaced = (
    kind: 'guards' | 'actions' | 'actors' | 'delays',
    matters: (value: object, name: string) => boolean,
  ) =>
    Object.entries(implementations[kind])
      .filter(([name, value]) => value !== own[kind][name] && matters(Object(value), name))
      .map(([name]) => `${kind}.${name}`);
  const provided = [
    ...replaced('guards', () => true),
    ...replaced('delays', () => true),
    // Only built-in actions, such as `assign`, affect the state.
    ...replaced('actions', (action) => 'resolve' in action),
    ...replaced('actors', (logic, name) => 'root' in logic || !own.actors[name]),
  ];
  return { ...exported, ...(drawingFiles?.[0] && { drawingFiles }), ...(provided.length > 0 && { provided }) };
}

const MAX_CODE = 200;

/** A machine's named actions. A built-in action has no text of its own, so it is found as `name: assign(`. */
export const namedActionsOf = (
  { implementations }: AnyStateMachine,
  options: RecordingOptions,
): readonly NamedAction[] =>
  Object.entries(implementations.actions).map(([name, action]) => {
    const builtIn = /^xstate\.(\w+)$/.exec(Object(action).type)?.[1];
    const code = builtIn ? `${name}: ${builtIn}(` : withoutCodeSecrets(String(action), options);
    return { name, code: code.slice(0, MAX_CODE) };
  });
