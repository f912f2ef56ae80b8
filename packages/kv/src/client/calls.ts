import { ClientSession } from '@synod/replicated/internal/session';
import * as v from 'valibot';
import { responseSchemas } from './bodies.ts';
import type { CallOutcome, Endpoints, HttpCall } from './endpoints.ts';
import { responseInvalidError, withDefinite } from './errors.ts';

/**
 * These errors are the result of the command, whichever attempt applied it. After other errors, an earlier attempt
 * may have taken effect.
 */
const ANSWERS = ['KV_REVISION_MISMATCH', 'KV_LEASE_FULL', 'KV_TRANSACTION_TOO_LARGE'];

/** Sends calls until they are answered, writes in a session, and checks the answers. */
export class CallSender {
  readonly #endpoints: Endpoints;
  readonly #timeoutMs: number;
  #session: Promise<ClientSession> | undefined;

  constructor(endpoints: Endpoints, timeoutMs: number) {
    this.#endpoints = endpoints;
    this.#timeoutMs = timeoutMs;
  }

  /** Sends a call that is safe to retry. */
  async send<S extends v.GenericSchema>(
    call: HttpCall,
    schema: S,
    deadline = this.#deadline(),
  ): Promise<v.InferOutput<S>> {
    return this.#read(await this.#endpoints.send(call, deadline), schema);
  }

  /** Sends a write in the session, so that retries are deduplicated. */
  async write<S extends v.GenericSchema>(call: HttpCall, schema: S): Promise<v.InferOutput<S>> {
    const deadline = this.#deadline();
    for (;;) {
      this.#session ??= this.#openSession(deadline);
      const opening = this.#session;
      const session = await opening.catch((error: unknown) => {
        if (this.#session === opening) this.#session = undefined;
        throw error;
      });
      const outcome = await this.#sendNumbered(session, call, deadline);
      if (outcome.ok || outcome.error.code !== 'KV_SESSION_EXPIRED') return this.#read(outcome, schema);
      if (this.#session === opening) this.#session = undefined;
      // If the client made one attempt and the node sent at most one copy, the session expired before the write could
      // be applied.
      if (outcome.unsettled || !(Number(outcome.error.details.sent) <= 1)) throw outcome.error;
    }
  }

  async #sendNumbered(session: ClientSession, call: HttpCall, deadline: number): Promise<CallOutcome> {
    let number = session.begin();
    const numbered = (): HttpCall => ({
      ...call,
      headers: {
        ...call.headers,
        'synod-client': `${session.clientId}`,
        'synod-sequence': `${number.sequenceNum}`,
        'synod-answered-below': `${number.answeredBelow}`,
      },
      afresh() {
        session.end(number.sequenceNum);
        number = session.begin();
        return numbered();
      },
    });
    const outcome = await this.#endpoints.send(numbered(), deadline);
    session.end(number.sequenceNum);
    return outcome;
  }

  async #openSession(deadline: number): Promise<ClientSession> {
    // Retrying is safe: an unused session is harmless.
    const call = { method: 'POST', path: '/v1/sessions', isHarmless: true } as const;
    return new ClientSession((await this.send(call, responseSchemas.session, deadline)).clientId);
  }

  #read<S extends v.GenericSchema>(outcome: CallOutcome, schema: S): v.InferOutput<S> {
    if (!outcome.ok) {
      const { error, unsettled } = outcome;
      throw unsettled && !ANSWERS.includes(error.code) ? withDefinite(error, false) : error;
    }
    const parsed = v.safeParse(schema, outcome.body);
    if (!parsed.success) throw responseInvalidError(this.#endpoints.current, parsed.issues);
    return parsed.output;
  }

  #deadline(): number {
    return performance.now() + this.#timeoutMs;
  }
}
