// Lets the findings of a check decide its verdicts, apart from those that `accept` of the cases names.
import { stringLiteral } from '@synod/protocol/internal/values';
import type { App } from '../model/app.ts';
import type { AppFinding, AppResult } from '../model/result.ts';

type Rule = AppResult['properties'][number];

const STRONGEST_FIRST = ['violated', 'unknown', 'passed', 'holds'] as const;

const worstOf = (...verdicts: readonly AppResult['verdict'][]) =>
  STRONGEST_FIRST.find((each) => verdicts.includes(each)) ?? 'holds';

/** An accepted finding fails no check, but the rule that it breaks does not hold. */
function verdictAfter(app: App, { name, grade, property }: AppFinding): AppResult['verdict'] {
  if (app.accepts(name)) return property === undefined ? 'holds' : 'passed';
  return grade === 'warning' ? 'holds' : grade;
}

/** Adds findings to a result. Of those with the same `cause`, it lists only the first, and the names of all. */
export function withFindings(app: App, result: AppResult, found: readonly AppFinding[]): AppResult {
  const open = found.filter(({ name }) => !app.accepts(name));
  const accepted = found.filter(({ name }) => app.accepts(name));
  const listed = (grade: AppFinding['grade']) =>
    open.filter(
      (each, at) =>
        each.grade === grade &&
        (each.cause === undefined || at === open.findIndex(({ cause }) => cause === each.cause)),
    );
  const judge = (rule: Rule): Rule => {
    const own = found.filter(({ property }) => property === rule.name);
    if (own.length === 0) return rule;
    const verdict = worstOf(rule.verdict, ...own.map((each) => verdictAfter(app, each)));
    const isOpen = own.some((each) => open.includes(each)) || rule.brokenBy === 'guess';
    return { name: rule.name, verdict, ...(verdict !== 'violated' && { brokenBy: isOpen ? 'guess' : 'accepted' }) };
  };
  const withNames = (known: readonly string[], more: readonly AppFinding[]) => [
    ...new Set([...known, ...more.map(({ name }) => name)]),
  ];
  return {
    ...result,
    verdict: worstOf(result.verdict, ...found.map((each) => verdictAfter(app, each))),
    properties: result.properties.map(judge),
    defects: [...result.defects, ...listed('violated')],
    doubts: [...result.doubts, ...listed('unknown')],
    warnings: [...result.warnings, ...listed('warning')],
    findingNames: withNames(result.findingNames, open),
    accepted: withNames(result.accepted, accepted),
  };
}

/** Returns a finding without a run. */
export const findingOf = (
  grade: AppFinding['grade'],
  kind: AppFinding['kind'],
  name: string,
  message: string,
): AppFinding => ({ name, grade, kind, message, steps: [], story: [] });

/** Lists the names of the open findings in the form that the cases take. */
export const adviceOnFindings = ({ findingNames }: Pick<AppResult, 'findingNames'>): readonly string[] =>
  findingNames.length > 0
    ? [`To accept a finding, add its name to the cases: accept: [${findingNames.map(stringLiteral).join(', ')}]`]
    : [];
