import type { PostgresClient } from '@synod/runtime/internal/postgres';
import { endedWorkError, invalidWorkError } from './errors.ts';

/** The statements of an ORM's own transaction, after any comments. Other forms are noticed only once they have run. */
const CONTROL =
  /^(?:[\s;]|--[^\n]*\n|\/\*(?:[^*]|\*(?!\/))*\*\/)*(begin|(?:start|prepare)\s+transaction|commit|end|abort|rollback(?!(\s+(work|transaction))?\s+to\b))\b/i;

/** Older versions of `pg` cannot tell. The server's check before PREPARE then notices it. */
const hasEnded = (client: PostgresClient & { getTransactionStatus?(): unknown }): boolean =>
  client.getTransactionStatus?.() === 'I';

/** A proxy, because V8 slows down all code that uses an object once it is a prototype. Assignments change only the view. */
const viewOf = (client: object, own: object): object =>
  new Proxy(client, {
    get: (_, name) => Reflect.get(Object.hasOwn(own, name) ? own : client, name),
    set: (_, name, value) => Reflect.set(own, name, value),
  });

/** Runs `work` with a view of the client that cannot end the transaction, or reach the connection's next user. */
export async function runWork(client: PostgresClient, work: (client: unknown) => unknown): Promise<unknown> {
  let misuse: Error | undefined;
  let isOver = false;
  const query = (...args: [string | { text?: string; submit?: unknown }, ...unknown[]]) => {
    const config = typeof args[0] === 'string' ? { text: args[0] } : args[0];
    const control = CONTROL.exec(config?.text ?? '')?.[1];
    if (isOver) misuse = invalidWorkError('used its client after it returned; await every query');
    else if (control) misuse ??= invalidWorkError(`ran ${control} inside the resource's transaction; use a savepoint`);
    else if (hasEnded(client)) misuse ??= endedWorkError();
    if (!misuse) return Reflect.apply(client.query, client, args);
    // The caller of a cursor or a stream would not see a rejection.
    if (config.submit) throw misuse;
    const callback = args.at(-1);
    return typeof callback === 'function' ? queueMicrotask(() => callback(misuse)) : Promise.reject(misuse);
  };
  try {
    const result = await work(viewOf(client, { query, release() {} }));
    if (misuse || hasEnded(client)) throw misuse ?? endedWorkError();
    return result;
  } catch (error) {
    // An ORM may have wrapped the error that names the cause.
    throw misuse ?? error;
  } finally {
    isOver = true;
  }
}
