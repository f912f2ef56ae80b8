import { filterClockSamples, type NtpContext, type ServerAssociation } from '@synod/machines/internal/ntp';

/** The state of one configured server. */
export interface ServerStatus {
  /** As given in the options. */
  readonly server: string;
  /** 0 until the server has sent a valid time. */
  readonly stratum: number;
  /** How far the clock is behind this server, according to the best of the last eight samples. */
  readonly offsetMs?: number;
  /** The round-trip delay of the sample that gave `offsetMs`. */
  readonly delayMs?: number;
  /** Why the server cannot be used, if so. */
  readonly problem?: string;
}

export const serverStatuses = (
  { clock, servers, self }: NtpContext,
  at: number,
  names: readonly string[],
): readonly ServerStatus[] =>
  servers.map((each, index) => {
    const best = filterClockSamples(clock, at, each.samples);
    const problem = problemOf(each, self);
    return {
      ...{ server: names[index] as string, stratum: each.stratum },
      ...(best && { offsetMs: best.offset, delayMs: best.delay }),
      ...(problem && { problem }),
    };
  });

function problemOf({ reach, isDenied, stratum, refid }: ServerAssociation, self: string): string | undefined {
  if (isDenied) return `refuses to answer (${refid})`;
  if (reach === 0) return 'does not answer';
  if (stratum === 0 && refid === 'RATE') return 'wants fewer requests (RATE)';
  if (stratum === 0 || stratum > 15) return `does not know the time${stratum === 0 && refid ? ` (${refid})` : ''}`;
  if (refid === self) return 'has its time from this clock';
  return undefined;
}

/** Describes why the clock is not set, for an error message. */
export function describeServerProblems(servers: readonly ServerStatus[]): string {
  const problems = servers.filter(({ problem }) => problem).map(({ server, problem }) => `${server} ${problem}`);
  if (problems.length > 0) return problems.join('; ');
  const offsets = servers.map(({ server, offsetMs = 0 }) => `${server} by ${Math.round(offsetMs)} ms`);
  return `too few servers agree, or they have answered too seldom; the clock is behind ${offsets.join(', ')}`;
}
