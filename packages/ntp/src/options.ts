import { SynodError } from '@synod/protocol';
import { describeIssues } from '@synod/protocol/internal/host';
import type { Clock } from '@synod/runtime';
import { checkOpenPort } from '@synod/runtime/internal/wire/node';
import * as v from 'valibot';

/** A server's host and port. */
export interface ServerAddress {
  readonly host: string;
  readonly port: number;
}

/** The options of `disciplinedClock`. */
export interface ClockOptions {
  /** The servers to follow: `time.example.org`, `10.0.0.1:11123` or `[::1]:123`. Three or more outvote a wrong one. */
  readonly servers?: readonly string[];
  /** Answers other clocks. `host` is 127.0.0.1 by default, `port` 123. */
  readonly serve?: { readonly host?: string; readonly port?: number };
  /** Allows `serve` beyond loopback. The server has no credentials, so it answers anyone who reaches it. */
  readonly trustedNetwork?: boolean | undefined;
  /**
   * Milliseconds between two requests to a server, from 100 to 512,000. Default 64,000.
   * Ask only your own servers more often.
   */
  readonly pollMs?: number;
  /** How many servers must agree. Default: half of them. */
  readonly minServers?: number;
  /** `frequencyPpm` of an earlier run on this computer. It skips the initial 15 minutes of frequency measurement. */
  readonly frequencyPpm?: number;
  /** The timeout for the first synchronisation, in milliseconds. Default 20,000. */
  readonly timeoutMs?: number;
  /** Called when `now()` jumps, with the size of the jump in milliseconds. */
  readonly onStep?: (offsetMs: number) => void;
  /** The clock that is corrected. Default: that of this process. */
  readonly clock?: Clock;
}

const port = v.pipe(v.number(), v.integer(), v.minValue(0), v.maxValue(65_535));

const schema = v.strictObject({
  servers: v.optional(v.pipe(v.array(v.string()), v.maxLength(50)), []),
  serve: v.optional(v.strictObject({ host: v.optional(v.string(), '127.0.0.1'), port: v.optional(port, 123) })),
  trustedNetwork: v.optional(v.boolean()),
  pollMs: v.optional(v.pipe(v.number(), v.minValue(100), v.maxValue(512_000)), 64_000),
  minServers: v.optional(v.pipe(v.number(), v.integer(), v.minValue(1))),
  frequencyPpm: v.optional(v.pipe(v.number(), v.minValue(-500), v.maxValue(500))),
  timeoutMs: v.optional(v.pipe(v.number(), v.minValue(1)), 20_000),
  onStep: v.optional(v.function()),
  clock: v.optional(v.custom<Clock>((given) => typeof given === 'object' && given !== null)),
});

export type NtpSettings = v.InferOutput<typeof schema>;

const invalid = (what: string) => new SynodError('NTP_OPTIONS_INVALID', `Invalid options of the clock: ${what}.`);

/** @throws SynodError `NTP_OPTIONS_INVALID` or `PORT_UNPROTECTED`. */
export function parseClockOptions(options: ClockOptions): NtpSettings {
  const { success, output, issues } = v.safeParse(schema, options);
  if (!success) throw invalid(describeIssues(issues as never));
  const { servers, serve, minServers = 1 } = output;
  if (servers.length === 0 && !serve)
    throw invalid('list the servers to follow, for example servers: ["pool.ntp.org"]');
  if (servers.length > 0 && minServers > servers.length) throw invalid('minServers is more than there are servers');
  if (serve) checkOpenPort(serve.host, output.trustedNetwork, 'serve on 127.0.0.1');
  return output;
}

/** @throws SynodError `NTP_OPTIONS_INVALID`. */
export function parseServerAddress(server: string): ServerAddress {
  const url = URL.canParse(`ntp://${server}`) ? new URL(`ntp://${server}`) : undefined;
  if (!url?.hostname || url.host.toLowerCase() !== server.toLowerCase() || url.port === '0')
    throw invalid(`"${server.slice(0, 200)}" is no server; write host, host:port or [IPv6 address]:port`);
  return { host: url.hostname.replace(/^\[|\]$/g, ''), port: Number(url.port || 123) };
}
