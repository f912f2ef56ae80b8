// The lines of a report that say which rules hold.
import { forTerminal } from '@synod/terminal/escape';
import { countWithNoun, paint, successLine } from '@synod/terminal/output';
import type { AppResult } from '@synod/testgen';
import { BUILT_IN_RULES, describeRule, RULE_NOT_NEEDED } from '@synod/testgen/internal';

type Rule = AppResult['properties'][number];

/** Formats the unviolated rules. Unless `isFull`, the built-in ones share a line, which a violation leaves out. */
export function describeRules({ verdict, properties, reached }: AppResult, isFull = false): readonly string[] {
  const rules = forTerminal(properties).filter((each) => each.verdict !== 'violated');
  const shared = rules.filter((each) => !isFull && BUILT_IN_RULES.includes(each.name) && !each.brokenBy);
  const untaken = reached.transitions.total - reached.transitions.reached;
  return [
    ...rules.filter((each) => !shared.includes(each)),
    ...(shared.length > 0 && verdict !== 'violated' ? [mergeBuiltIn(shared)] : []),
  ].map((rule) => describeLine(rule, untaken));
}

/** Returns one rule with the weakest verdict and all caveats of `rules`. */
function mergeBuiltIn(rules: readonly Rule[]): Rule {
  const { verdict } = rules.find((each) => each.verdict === 'unknown') ?? (rules[0] as Rule);
  const caveats = rules.flatMap(({ caveat }) => caveat ?? []);
  const others = caveats.filter((each) => each !== RULE_NOT_NEEDED);
  const unneeded = caveats.length - others.length;
  const caveat = [...(unneeded > 0 ? [`${unneeded} that no run needed`] : []), ...others].join('; ');
  return { name: countWithNoun(rules.length, 'built-in rule'), verdict, caveat };
}

function describeLine(rule: Rule, untaken: number): string {
  if (rule.brokenBy === 'accepted') return `${paint('yellow', '!', process.stdout)} ${describeRule(rule)}`;
  if (rule.verdict === 'unknown') return `? ${describeRule(rule)}`;
  const caveats = [rule.caveat, untaken > 0 && `${countWithNoun(untaken, 'transition')} never taken`];
  return successLine(describeRule({ ...rule, caveat: caveats.filter(Boolean).join('; ') }));
}
