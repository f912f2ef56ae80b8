import { assert, encodeTrace, type TraceRecord } from '@synod/protocol';
import { VIEWER_LIMITS } from '@synod/protocol/internal/trace';
import { Narrator } from '../../../../inspector/src/model/narrator/narrator.ts';
import { reportViolation } from '../../../../inspector/src/model/narrator/report.ts';
import type { ViolationReport } from '../../../../inspector/src/model/narrator/report-types.ts';
import { TraceStore } from '../../../../inspector/src/model/store/trace-store.ts';
import type { Verdicts } from '../../../../inspector/src/model/system/verdicts.ts';
import { judgeReport } from './oracle.ts';
import { TracedRun } from './traced-run.ts';

/** The report that the Why? view shows for a run. */
export function reportOf(records: readonly TraceRecord[], unit: 'ms' | 'step', verdicts?: Verdicts): ViolationReport {
  const narrator = new Narrator(new TraceStore(), unit);
  narrator.trace.append(records.map((record) => encodeTrace(record, VIEWER_LIMITS)));
  narrator.go();
  const report = reportViolation(narrator, verdicts);
  assert(report, 'the violation is explained');
  return report;
}

/** For each kind of claim, how many the records decide and how many they cannot. */
export type ClaimCounts = Record<string, { judged: number; undecided: number }>;

/** Returns the claims of a report that the records contradict, and adds all its claims to `counts`. */
export function falseClaims(
  report: ViolationReport,
  records: readonly TraceRecord[],
  counts: ClaimCounts = {},
): string[] {
  const findings = [...judgeReport(report, new TracedRun(records))];
  for (const [claim, isTrue] of findings) {
    const kind = claim.slice(0, claim.indexOf(':'));
    counts[kind] ??= { judged: 0, undecided: 0 };
    counts[kind][isTrue === undefined ? 'undecided' : 'judged']++;
  }
  assert(
    findings.some(([, isTrue]) => isTrue !== undefined),
    'the records decide at least one claim',
  );
  return findings.flatMap(([claim, isTrue]) => (isTrue === false ? claim : []));
}
