import { nextRandom } from '@synod/protocol';
import { seedFrom } from '@synod/statechart/internal';
import { probit } from 'simple-statistics';

/** Network conditions for a period of time. */
export interface NetworkPhase {
  /** Delays are log-normal, like most measured ones: median, and standard deviation of the logarithm. */
  readonly medianMs: number;
  readonly sigma: number;
  /** The probability that a heartbeat is lost. */
  readonly loss: number;
}

/** Network conditions that alternate. */
export interface NetworkConditions {
  readonly name: string;
  readonly about: string;
  readonly weathers: readonly NetworkPhase[];
  /** How long each lasts, in milliseconds. */
  readonly eachMs: number;
}

/** Interval between heartbeats, in milliseconds. */
export const HEARTBEAT_INTERVAL_MS = 1_000;

/** Standard deviation of the sender's timer, in milliseconds. */
const SENDER_JITTER_MS = 5;

const CALM: NetworkPhase = { medianMs: 20, sigma: 0.6, loss: 0.001 };
const BUSY: NetworkPhase = { medianMs: 150, sigma: 0.9, loss: 0.03 };

export const NETWORK_CONDITIONS: readonly NetworkConditions[] = [
  { name: 'steady', about: 'delays log-normal, median 20 ms, σ 0.6; 0.1 % lost', weathers: [CALM], eachMs: 1 },
  {
    name: 'changing',
    about: 'ten minutes of that, then ten minutes of median 150 ms, σ 0.9 and 3 % lost, and so on',
    weathers: [CALM, BUSY],
    eachMs: 600_000,
  },
];

/** A heartbeat that arrived. */
export interface HeartbeatArrival {
  readonly sentMs: number;
  readonly arrivedMs: number;
}

/** Generates heartbeats in order of arrival. Leaves out those that a later one has overtaken. */
export function generateHeartbeats(conditions: NetworkConditions, count: number, seed: number): HeartbeatArrival[] {
  let state = seedFrom(`${seed}/heartbeats/${conditions.name}`);
  const draw = (): number => {
    const [value, next] = nextRandom(state);
    state = next;
    return value;
  };
  // The normal quantile is infinite at 0 and 1.
  const normal = (): number => probit(Math.min(1 - 1e-12, Math.max(1e-12, draw())));
  const sent = Array.from({ length: count }, (_, index): HeartbeatArrival | undefined => {
    const sentMs = (index + 1) * HEARTBEAT_INTERVAL_MS + SENDER_JITTER_MS * Math.abs(normal());
    const { weathers, eachMs } = conditions;
    const { medianMs, sigma, loss } = weathers[Math.floor(sentMs / eachMs) % weathers.length] as NetworkPhase;
    const delayMs = medianMs * Math.exp(sigma * normal());
    return draw() < loss ? undefined : { sentMs, arrivedMs: sentMs + delayMs };
  });
  const came = sent.filter((each) => each !== undefined).sort((a, b) => a.arrivedMs - b.arrivedMs);
  let latest = Number.NEGATIVE_INFINITY;
  return came.filter(({ sentMs }) => {
    if (sentMs < latest) return false;
    latest = sentMs;
    return true;
  });
}
