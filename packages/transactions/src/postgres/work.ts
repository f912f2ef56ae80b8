import { transactionControlIn, unguarded } from '@synod/runtime/internal/postgres';
import { isMap, isSet, localPrototypeOf } from '@synod/statechart/internal';
import { describeUnclearVote } from '../errors.ts';
import { endedWorkError, invalidWorkError } from './errors.ts';
import type { WorkReport } from './work-report.ts';
import type { WorkSession } from './work-session.ts';

/** These statements have effects that outlast a rollback, so they must not run twice. */
const LASTING = /advisory_(un)?lock|dblink|^\s*prepare\b/i;

/** Work that uses one of these members depends on its connection. */
const BOUND = new Set<unknown>(['on', 'once', 'addListener', 'connection', 'processID', 'setTypeParser']);

/** A proxy, because V8 slows down all uses of an object once it is a prototype. Assignments change only the view. */
const viewOf = (session: WorkSession, own: object): object =>
  new Proxy(session.client, {
    get(_, name) {
      if (BOUND.has(name)) session.isRepeatable = false;
      return Reflect.get(Object.hasOwn(own, name) ? own : session.client, name);
    },
    set: (_, name, value) => Reflect.set(own, name, value),
  });

/** A query of Kysely runs only in `execute`. One of Drizzle or Knex runs in `then`. */
const isLazyQuery = (value: object): boolean =>
  ('execute' in value || 'toSQL' in value) && ('toOperationNode' in value || 'then' in value);

/** Searches a result, and the collections and plain objects in it. */
function holdsLazyQuery(result: unknown): boolean {
  const values = new Set([result]);
  for (const value of values) {
    if (typeof value !== 'object' || value === null) continue;
    if (isLazyQuery(value)) return true;
    if (Array.isArray(value) || isSet(value) || isMap(value)) for (const each of value.values()) values.add(each);
    else if (localPrototypeOf(value) === Object.prototype) for (const each of Object.values(value)) values.add(each);
  }
  return false;
}

/** Runs `work` with a view of the client that cannot end the transaction, or reach the connection's next user. */
export async function runWork(
  session: WorkSession,
  work: (client: unknown) => unknown,
  report?: WorkReport,
): Promise<unknown> {
  let isOver = false;
  let isUsed = false;
  let running = 0;
  const track = (result: Promise<unknown>) => {
    const done = () => running--;
    running++;
    result.then(done, done);
    return result;
  };
  const query = (...args: [string | { text?: string; submit?: unknown; callback?: unknown }, ...unknown[]]) => {
    const config = typeof args[0] === 'string' ? { text: args[0] } : args[0];
    const text = String(config?.text ?? '');
    const control = transactionControlIn(text);
    isUsed = true;
    if (isOver) report?.clientUsedLate();
    if (isOver) session.misuse = invalidWorkError('used its client after it returned; await every query');
    else if (control)
      session.misuse ??= invalidWorkError(`ran ${control} inside the resource's transaction; use a savepoint`);
    else if (session.hasEnded) session.misuse ??= endedWorkError();
    const isOpaque = config.submit || config.callback;
    if (isOpaque || LASTING.test(text)) session.isRepeatable = false;
    if (isOpaque) {
      // The caller of a cursor or a stream would not see a rejection.
      if (session.misuse) throw session.misuse;
      session.inTurn((client) => void Reflect.apply(client.query, client, args)).catch(() => {});
      return config;
    }
    const callback = typeof args.at(-1) === 'function' && (args.pop() as (error: unknown, result?: unknown) => void);
    const result = session.misuse ? Promise.reject(session.misuse) : unguarded(() => session.query(args[0], args[1]));
    return callback ? void result.then((value) => callback(null, value), callback) : track(result);
  };
  try {
    const result = await work(viewOf(session, { query, release() {} }));
    if (report?.misuse) throw report.misuse;
    if (session.misuse || session.hasEnded) throw session.misuse ?? endedWorkError();
    // The caller of that query may have further statements, which would be missing from the commit.
    if (running > 0 && result !== false) throw invalidWorkError('returned during a query; await every query');
    if (holdsLazyQuery(result))
      throw invalidWorkError('returned a query instead of its result; call its execute(), and await that');
    const unclear = describeUnclearVote(result);
    if (unclear) throw invalidWorkError(unclear);
    if (!isUsed && result !== false) report?.clientUnused();
    return result;
  } catch (error) {
    // An ORM may have wrapped the error that names the cause.
    throw report?.misuse ?? session.misuse ?? error;
  } finally {
    isOver = true;
  }
}
