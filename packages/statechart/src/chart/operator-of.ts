type Check = (snapshot: object, args: object, guard: { readonly guards: readonly unknown[] }) => unknown;

const yes = () => true;
const no = () => false;

/**
 * Detects whether a composed guard is `and`, `or` or `not` by probing it.
 * Names and identity are unreliable: minifiers rename functions, and an app may have two copies of XState.
 */
export function guardOperatorOf(composed: unknown): 'and' | 'or' | 'not' {
  const { check } = composed as { readonly check: Check };
  const combine = (...guards: readonly unknown[]) => check({}, {}, { guards });
  if (!combine(yes)) return 'not';
  return combine(yes, no) ? 'or' : 'and';
}
