import { type DetectorQuality, evaluateDetector, fixedTimeoutDetector } from './detectors.ts';
import { drawCurves } from './drawing.ts';
import { generateHeartbeats, HEARTBEAT_INTERVAL_MS, NETWORK_CONDITIONS } from './heartbeats.ts';
import { PHI_SETTINGS, phiDetector } from './phi-detector.ts';
import { formatBenchTable, formatNumber, type ProgressCallback } from './table.ts';

// Compares the φ-accrual detector with fixed timeouts: detection time and false suspicions for a range of thresholds
// and timeouts, as in Hayashibara et al. and Chen, Toueg and Aguilera. Both get the same heartbeats.

const THRESHOLDS = [0.5, 1, 1.5, 2, 3, 4, 5, 6, 8, 10, 12, 16];
const TIMEOUTS_MS = [1_050, 1_075, 1_100, 1_150, 1_200, 1_300, 1_400, 1_600, 1_800, 2_000, 2_250, 2_500, 3_000];

/** About 28 hours. */
const HEARTBEATS = 100_000;

export interface PhiReport {
  readonly seed: number;
  readonly heartbeats: number;
  readonly conditions: readonly {
    readonly name: string;
    readonly about: string;
    readonly points: readonly DetectorQuality[];
  }[];
}

/** Evaluates both detectors for all parameters and network conditions. */
export function measurePhi(seed: number, progress: ProgressCallback, count = HEARTBEATS): PhiReport {
  const conditions = NETWORK_CONDITIONS.map((each) => {
    progress(`φ: ${each.name} conditions`);
    const heard = generateHeartbeats(each, count, seed);
    const points = [
      ...THRESHOLDS.map((threshold) => evaluateDetector(phiDetector(threshold), heard)),
      ...TIMEOUTS_MS.map((timeoutMs) => evaluateDetector(fixedTimeoutDetector(timeoutMs), heard)),
    ];
    return { name: each.name, about: each.about, points };
  });
  return { seed, heartbeats: count, conditions };
}

/** The curves as SVG. */
export const drawPhi = ({ conditions }: PhiReport): string =>
  drawCurves(conditions.map(({ name, points }) => ({ title: `${name} conditions`, points })));

/** The report as text. */
export function describePhi({ seed, heartbeats: count, conditions }: PhiReport): string {
  const head = ['', 'threshold or ms', 'detection ms', 'p99 ms', 'false suspicions', 'per hour', 'mean duration ms'];
  const tables = conditions.map(({ name, about, points }) => {
    const rows = points.map((point) => [
      point.detector,
      String(point.parameter),
      formatNumber(point.detectionMs),
      formatNumber(point.detectionP99Ms),
      String(point.mistakes),
      formatNumber(point.mistakesPerHour),
      formatNumber(point.mistakeMs),
    ]);
    return `${name}: ${about}\n${formatBenchTable(head, rows)}`;
  });
  return `φ-accrual compared with fixed timeouts; ${count} heartbeats, one every ${HEARTBEAT_INTERVAL_MS} ms, seed ${seed}; φ: ${JSON.stringify(PHI_SETTINGS)}\n${tables.join('\n')}`;
}
