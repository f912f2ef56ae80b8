import type { Chart } from '@synod/protocol';
import { SECRET_PLACEHOLDER, SecretPolicy } from '@synod/protocol/internal/secrets';
import {
  type ChartState,
  type ChartTransition,
  guardName,
  guardsByTransition,
  implementationName,
} from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';

type NameTest = (name: string) => boolean;
type SecretWordTest = (word: string, eventType: string) => boolean;

/** The characters between the names in a text. */
export const NO_NAME = /[^\p{L}\d_$-]+/u;
const MAX_CODE = 160;
const PARAMETERS = /^(?:(?:function\b)?[\s\w$]*\([^)]*\)|[\w$]+)\s*(?:=>)?\s*/;
/** The names that bundlers put before an import. */
const IMPORTED = /\(0, ?[\w$]+\.([\w$]+)\)|\b__vi\w*_import_\d+__\./g;
/** A member of a name such as `_limits`, which Babel gives to an imported module. */
const ALIASED = /(?<![\w$.])_([\w$]+)\.(default\b)?/g;
/** The start of a text, a pattern, a comment or a number. An empty text and the bound of a length are no secrets. */
const LITERAL = /(?<!["'])(["'])(?!\1)|[`/]|(?<![\w$]|\.length ?[<>=!]+ ?)\d/;

/** Ends code at its first literal. The rest is still enough to find the function in most sources. */
export function withoutLiterals(code: string): string {
  const end = code.search(LITERAL);
  return end < 0 ? code : code.slice(0, end) + SECRET_PLACEHOLDER;
}

/** The arguments of a call that only passes on those of the guard. */
const PASSED_ON = /(?<=[\w$])\((?:\{ )?(?:context, event|context|event)(?: \})?\)/g;

/** The telling part of several statements: the last result, or the first condition if that result is a constant. */
function gistOf(body: string): string {
  const result = /[;}] ?return ([^;]+)$/.exec(body)?.[1];
  if (result === undefined) return body;
  if (!/^(true|false|![01])$/.test(result)) return `… ${result}`;
  const start = body.search(/(?<![\w$.])if ?\(/);
  return start > 0 ? `… ${body.slice(start)}` : body;
}

/** The expression that a guard returns, in one line. The fields of the context appear without `context.`. */
const expressionOf = (source: string): string =>
  source
    .replace(/(?<=\s)\/\/.*|\/\*[^*]*\*\//g, '')
    .replace(/\s+/g, ' ')
    .replace(PARAMETERS, '')
    .replace(/^\{ ?(return\b ?)?(.*?);? ?\}$/, (_, isOnly, body: string) => (isOnly ? body : gistOf(body)))
    .replace(/^\( (.*)\)$/, '$1')
    .replace(/^(true|false)$/, '() => $1')
    .replace(IMPORTED, '$1')
    .replace(PASSED_ON, '(…)')
    .replace(/(?<![\w$.'"`])context\??\./g, '');

/** The source of an inline guard for the event `type`. Undefined for other guards, or if the engine keeps none. */
function codeOf(guard: unknown, type: string, isHidden: SecretWordTest, isAlias: NameTest): string | undefined {
  // JavaScript names an inline function after its property.
  if (typeof guard !== 'function' || !['guard', ''].includes(guard.name)) return undefined;
  const source = Function.prototype.toString.call(guard);
  if (/\[(native code|bytecode)\]/.test(source)) return undefined;
  const readsSecret = source.split(NO_NAME).some((word) => isHidden(word, type));
  const unaliased = (whole: string, name: string, isDefault: unknown) =>
    !isAlias(`_${name}`) ? whole : isDefault ? name : '';
  const code = SecretPolicy.of().text(expressionOf(source.slice(0, 20 * MAX_CODE)).replace(ALIASED, unaliased));
  // A guard that reads a secret may contain that secret, so its code ends at the first literal.
  const shown = readsSecret ? withoutLiterals(code) : code;
  return shown.length > MAX_CODE ? `${shown.slice(0, MAX_CODE)}…` : shown;
}

/**
 * Names the inline guards in the chart of `machine` by their source. `isHidden` tests for secret fields, and
 * `isAlias` for names that a compiler has given to imported modules.
 */
export function withGuardCode(
  chart: Chart,
  machine: AnyStateMachine,
  isHidden: SecretWordTest = (word, eventType) => SecretPolicy.of().isSecretWord(word, eventType),
  isAlias: NameTest = () => false,
): Chart {
  const guards = guardsByTransition(machine);
  const named = (transition: ChartTransition): ChartTransition => {
    const guard = guards.get(transition.ref);
    const nameOf = (part: unknown) => codeOf(part, transition.event, isHidden, isAlias) || implementationName(part);
    return guard === undefined ? transition : { ...transition, guard: guardName(guard, nameOf) };
  };
  const visit = (state: ChartState): ChartState => ({
    ...state,
    transitions: state.transitions.map(named),
    states: state.states.map(visit),
  });
  return { ...chart, root: visit(chart.root) };
}
