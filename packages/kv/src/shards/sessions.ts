import type { Session } from '@synod/replicated/internal/replica';
import { requestErrors } from '../request-errors.ts';
import type { DirectoryReplica } from './reconciler.ts';

interface SessionsParts {
  readonly directory: DirectoryReplica;
  /** Opens a session in the group of a shard. */
  readonly openIn: (shard: number, timeoutMs: number) => Promise<number>;
}

/**
 * Client sessions over shards. A client has one session, in the directory. With its first write to a shard, it gets a
 * session in that shard's log, which tracks its sequence numbers. That session moves with the shard, so a command
 * takes effect once also across a move.
 */
export class ShardSessions {
  readonly #parts: SessionsParts;
  /**
   * The shard sessions being opened. Concurrent commands share one, because extra sessions would evict other
   * clients'.
   */
  readonly #binding = new Map<string, Promise<number | null>>();

  constructor(parts: SessionsParts) {
    this.#parts = parts;
  }

  async open(owner: string | undefined, timeoutMs: number): Promise<number> {
    const opened = this.#parts.directory.execute({ type: 'open', owner: owner ?? null }, { timeoutMs });
    return (await harmless(opened, timeoutMs)) as number;
  }

  /** Returns the client's session in `shard`. `left` gives the remaining milliseconds. */
  async on(shard: number, { owner, ...session }: Session, left: () => number): Promise<Session> {
    const { directory } = this.#parts;
    const known = () => directory.state.sessions.get(session.clientId);
    if (known()?.clients[shard] === undefined) await directory.catchUp({ timeoutMs: left() });
    const found = known();
    if (!found || (owner !== undefined && found.owner !== owner)) throw requestErrors.sessionExpired(0);
    const clientId = found.clients[shard] ?? (await this.#bindOnce(session.clientId, shard, left));
    if (clientId === null) throw requestErrors.sessionExpired(0);
    return { ...session, clientId };
  }

  #bindOnce(session: number, shard: number, left: () => number): Promise<number | null> {
    const key = `${session}/${shard}`;
    const binding = this.#binding.get(key) ?? this.#bind(session, shard, left).finally(() => this.#binding.delete(key));
    this.#binding.set(key, binding);
    return binding;
  }

  async #bind(session: number, shard: number, left: () => number): Promise<number | null> {
    const { directory, openIn } = this.#parts;
    const clientId = await openIn(shard, left());
    const timeoutMs = left();
    return harmless(directory.execute({ type: 'bind', session, shard, clientId }, { timeoutMs }), timeoutMs);
  }
}

/** An unused session is harmless, so an unanswered request to open one counts as having no effect. */
const harmless = <T>(request: Promise<T>, timeoutMs: number): Promise<T> =>
  request.catch((error: Error & { readonly definite?: boolean }) => {
    throw error.definite === false ? requestErrors.timedOut(timeoutMs, true, error) : error;
  });
