import { isPlainObject } from '@synod/protocol/internal/values';
import type { AnyStateMachine, AnyStateNode } from 'xstate';
import { RANDOM_NAME } from '../model/app/run.ts';

const MAX_NAMES = 10;

const KEYWORDS = new Set(
  `arguments as async await break case catch const continue debugger default delete do else false finally for function
  if import in instanceof let new null of return switch this throw true try typeof undefined var void while yield
  class extends static super console crypto performance`.split(/\s+/),
);

/** Comments, strings, regular expressions, and the text of templates. */
const LITERAL =
  /\/\/.*|\/\*[\s\S]*?\*\/|(["'])(?:\\.|(?!\1)[^\\\n])*\1|`(?:\\.|[^`\\])*`|(?<=[(,=!&|?:>]\s*|return )\/(?:\\.|[^/\\\n])+\/\w*/g;
/** Parameter lists, the names of variables, and the logic of a spawned child. */
const DECLARATION =
  /\((?:[^()]|\([^()]*\))*\)\s*=>|\w+\s*=>|\bspawn(?:Child)?\)?\(\w+|(?:^|\bfunction|\bcatch)\s*\w*\s*\([^()]*\)|\b(?:const|let|var)\s+(?:\{[^;]*?\}(?=\s*(?:=|of))|\[[^;]*?\]|\w+)|,\s*\w+\s*=(?![=>])/g;
/** A name that is no field, key or called function. By convention, a name with a capital is a constant or a class. */
const USED_NAME = /(?<![\w$#]|[^.]\.|[{,]\s*(?=\w+\s*:))[a-z]\w*(?![\w$]|\s*\()/g;

/** These depend on the language of the engine, or have a clock that is not recorded. */
const ENGINE_NAME = /\b(?:Intl|Temporal|toLocale\w*String|localeCompare)\b/g;

function outerNamesIn(source: string): readonly string[] {
  const code = source.replace(LITERAL, (text) => (text[0] === '`' && text.match(/(?<=\$)\{[^}]*\}/g)?.join()) || '0');
  const declared = new Set(code.match(DECLARATION)?.join().match(/\w+/g));
  const random = code.match(/\w+(?=\)?\()/g)?.filter((name) => RANDOM_NAME.test(name)) ?? [];
  const names = [...(code.match(USED_NAME) ?? []), ...(code.match(ENGINE_NAME) ?? []), ...random];
  return names.filter((name) => !declared.has(name) && !KEYWORDS.has(name));
}

/** The user's functions in a value. Those of a built-in action or guard are its fields. */
function functionsIn(part: unknown, depth = 0): readonly unknown[] {
  if (typeof part === 'function' && !('resolve' in part || 'check' in part)) return [part];
  const fields = Object.entries(
    depth < 4 && (typeof part === 'function' || Array.isArray(part) || isPlainObject(part)) ? part : {},
  );
  return fields.flatMap(([key, inner]) =>
    /^(resolve|\w*[rR]esolve|execute|check|src)$/.test(key) ? [] : functionsIn(inner, depth + 1),
  );
}

/** A replay runs no custom action, and gives `log` no effect. */
const isReplayed = (action: unknown): boolean => 'resolve' in Object(action) && Object(action).type !== 'xstate.log';

function partsOf({ entry, exit, transitions, always = [], invoke, output, states }: AnyStateNode): readonly unknown[] {
  const all = [...transitions.values(), always].flat();
  const actions = [...entry, ...exit, ...all.flatMap((each) => each.actions)].filter(isReplayed);
  const own = [output, ...actions, ...all.map(({ guard }) => guard), ...invoke.map(({ input }) => input)];
  return [...own, ...Object.values(states).flatMap(partsOf)];
}

const namesByConfig = new WeakMap<object, readonly string[]>();

/** The outer variables that the text of a machine's guards and built-in actions names, such as `localStorage`. */
export function outerNamesOf({ config, root, implementations: { actions, guards, delays } }: AnyStateMachine) {
  const known = namesByConfig.get(config);
  if (known) return known;
  const factory = typeof config.context === 'function' && config.context;
  const parts = [factory, guards, delays, ...Object.values(actions).filter(isReplayed), ...partsOf(root)];
  const used = parts.flatMap((part) => functionsIn(part)).map(String);
  const names = [...new Set(used.filter((code) => !/\[(native |byte)code\]/.test(code)).flatMap(outerNamesIn))];
  namesByConfig.set(config, names.slice(0, MAX_NAMES));
  return names.slice(0, MAX_NAMES);
}
