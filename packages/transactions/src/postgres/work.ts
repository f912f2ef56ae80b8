import type { PostgresClient } from '@synod/runtime/internal/postgres';
import { endedWorkError, invalidWorkError } from './errors.ts';

const GAP = String.raw`(?:[\s;]|--[^\r\n]*[\r\n]|/\*(?:[^*]|\*(?!/))*\*/)`;

/** The statements of an ORM's own transaction, after any comments. Other forms are noticed only once they have run. */
const CONTROL = new RegExp(
  String.raw`^${GAP}*(begin|(?:start|prepare)${GAP}+transaction|commit|end|abort|rollback(?!(${GAP}+(work|transaction))?${GAP}+to\b))\b`,
  'i',
);

/** Only this much of a query is searched, because a long comment would overflow the stack. */
const SEARCHED_LENGTH = 10_000;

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
  let running = 0;
  const track = (result: unknown) => {
    if (!(result instanceof Promise)) return result;
    const done = () => running--;
    running++;
    result.then(done, done);
    return result;
  };
  const query = (...args: [string | { text?: string; submit?: unknown }, ...unknown[]]) => {
    const config = typeof args[0] === 'string' ? { text: args[0] } : args[0];
    const control = CONTROL.exec(String(config?.text ?? '').slice(0, SEARCHED_LENGTH))?.[1];
    if (isOver) misuse = invalidWorkError('used its client after it returned; await every query');
    else if (control) misuse ??= invalidWorkError(`ran ${control} inside the resource's transaction; use a savepoint`);
    else if (hasEnded(client)) misuse ??= endedWorkError();
    if (!misuse) return track(Reflect.apply(client.query, client, args));
    // The caller of a cursor or a stream would not see a rejection.
    if (config.submit) throw misuse;
    const callback = args.at(-1);
    return typeof callback === 'function' ? queueMicrotask(() => callback(misuse)) : Promise.reject(misuse);
  };
  try {
    const result = await work(viewOf(client, { query, release() {} }));
    if (misuse || hasEnded(client)) throw misuse ?? endedWorkError();
    // The caller of that query may have further statements, which would be missing from the commit.
    if (running > 0 && result !== false) throw invalidWorkError('returned during a query; await every query');
    return result;
  } catch (error) {
    // An ORM may have wrapped the error that names the cause.
    throw misuse ?? error;
  } finally {
    isOver = true;
  }
}
