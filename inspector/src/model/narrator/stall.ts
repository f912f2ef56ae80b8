import type { Stall } from '../system/verdicts.ts';
import type { Narrator } from './narrator.ts';
import { joinWithAnd } from './phrases.ts';
import type { ReportedStep, ViolationReport } from './report-types.ts';

const MAX_FAULTS = 8;
const MAX_GROUPS = 8;

/** Adds what the faults destroyed, and each actor at the end, to the report on a run without progress. */
export function withStall(
  report: ViolationReport,
  stall: Stall,
  { lines, trace, unit, wording }: Narrator,
  stepAt: (index: number) => ReportedStep,
): ViolationReport {
  const named = (text: string) => text.replaceAll(/\b[\w-]+@[\w-]+/g, wording.named);
  const isShown = (index: number) => index >= trace.first && index < report.end;
  const faults = lines
    .flatMap(({ tone, index }) => (tone === 'fault' || tone === 'repair' ? index : []))
    .filter(isShown);
  const listed = [...faults.slice(-MAX_FAULTS), ...stall.losses.map(({ record }) => record).filter(isShown)];
  // A model's steps tell one story with its faults. Those of a simulation lie far apart.
  const isOfFaults = unit === 'ms' && listed.length > 0;
  const kept = isOfFaults ? [] : report.steps;
  const indexes = [...new Set([...listed, ...kept.map(({ index }) => index)])].sort((a, b) => a - b);
  const steps = indexes.map((index) => {
    const step = kept.find((each) => each.index === index) ?? stepAt(index);
    const lost = stall.losses.flatMap(({ record, text }) => (record === index ? named(text) : []));
    return { ...step, text: [...(faults.includes(index) || lost.length === 0 ? [step.text] : []), ...lost].join(' ') };
  });
  // The steps now name the faults, and the actors the states in which a run halts.
  const told = ['crashed', 'split', ...(report.reasons.some(({ kind }) => kind === 'halts') ? ['stays'] : [])];
  const which = faults.every((index) => listed.includes(index)) ? 'faults' : 'last faults';
  return {
    ...report,
    facts: report.facts.filter(({ label }) => label !== 'state'),
    notes: report.notes.filter(({ kind = '' }) => !told.includes(kind)),
    steps,
    ...(isOfFaults && { stepsHeading: `The ${which}, and what they destroyed` }),
    actors: groupsOf(stall).map(([text, group]) => ({ who: joinWithAnd(group.map(named)), text: named(text) })),
  };
}

/** Joins the actors that end alike. Of many groups, those that a loss names are kept. */
function groupsOf({ actors, losses }: Stall): [text: string, actors: string[]][] {
  const groups = new Map<string, string[]>();
  for (const { actor, text } of actors) groups.set(text, [...(groups.get(text) ?? []), actor]);
  const isNamed = (group: string[]) => losses.some(({ text }) => group.some((actor) => text.includes(`${actor} `)));
  const omitted = [...groups].sort(([, a], [, b]) => +isNamed(b) - +isNamed(a)).slice(MAX_GROUPS);
  for (const [text] of omitted) groups.delete(text);
  return [
    ...(omitted.length > 0
      ? groups.set(
          'not shown',
          omitted.flatMap(([, group]) => group),
        )
      : groups),
  ];
}
