import type { StandardSchemaV1 } from '@standard-schema/spec';
import { isSynodError, SynodError } from '@synod/protocol';
import { checkNodeOptions } from '@synod/protocol/internal/host';
import { describeError, isError, isPromise, misspeltName, withCaller } from '@synod/statechart/internal';
import { eventDescriptorsOf, handlesEvent, promiseNamesOf } from '@synod/statechart/internal/host';
import type { EntitySnapshot } from '../../api/snapshot-types.ts';
import type { Entities } from '../../api/types.ts';
import { type EntitiesParts, partsOfEntities } from '../../client/parts.ts';
import { isUnmigrated } from '../../client/snapshot-copy.ts';
import type { OwnerContext } from '../../owner/context.ts';
import { entityInvalidError, entityLabel, entityParkedError, entityTooNewError } from '../../shared/errors.ts';
import type { EntityProblem, ViewedEntity } from '../wire.ts';
import { HttpRefusal, NOT_VISIBLE, publicProblemOf } from './problems.ts';
import { EVENT_CODES, REQUEST_CODES, refusingGuardsOf, withFixedReason } from './reasons.ts';
import type { Incoming, ListOptions, ServeOptions } from './types.ts';
import { viewAsJson } from './view-json.ts';

const OPTIONS = 'caller view events reasons lists progress create origins maxBodyBytes maxSubscriptions';

const CALLER_MS = 10_000;

export const appError = (what: string, cause: unknown) =>
  new SynodError('ENTITY_HANDLER_FAILED', `${what} has failed in serveEntities: ${describeError(cause)}`, { cause });

/** Runs the app's code. Its errors must not pass for those of the requested entity. */
export async function callApp<T>(what: string, call: () => T | Promise<T>): Promise<T> {
  try {
    return await call();
  } catch (error) {
    throw appError(what, error);
  }
}

/**
 * Some libraries return an error or a `Response` as their refusal.
 * Adapters replace the global `Response`, so its shape decides.
 */
export function isDenial(result: unknown): boolean {
  const { status, headers } = Object(result);
  return !result || isError(result) || (typeof status === 'number' && typeof headers?.get === 'function');
}

/** A user whose `id` is null or undefined comes from a request without a session, and would equal each unset owner. */
export const isSignedIn = (caller: unknown): boolean =>
  !isDenial(caller) && (!('id' in Object(caller)) || (Object(caller).id ?? null) !== null);

function callView(what: string, call: () => unknown): unknown {
  try {
    const view = call();
    if (!isPromise(view)) return isDenial(view) ? undefined : view;
    view.catch(() => {});
    throw new Error('it must not be async; load the rights of a user in "caller".');
  } catch (error) {
    throw appError(what, error);
  }
}

/** It only warns, because the machine of another version may take the event. */
function warnOfUnknownEvent(type: string, { machine, warn }: OwnerContext): void {
  if (handlesEvent(machine, type)) return;
  const known = [...new Set(eventDescriptorsOf(machine))].filter((each) => !each.startsWith('xstate.'));
  const closest = misspeltName(type, known);
  const advice = closest ? `the closest name is "${closest}"` : `the machine takes ${known.join(', ') || 'no event'}`;
  const text = `The option events of serveEntities names "${type}", but no transition of "${machine.id}" takes it`;
  warn('OPTION_UNKNOWN', `${text}; ${advice}.`);
}

function warnOfUnknownPromise(name: string, { machine, warn }: OwnerContext): void {
  const names = promiseNamesOf(machine);
  if (names.has(name)) return;
  const text = `The option progress of serveEntities names "${name}", but "${machine.id}" has no such promise`;
  warn('OPTION_UNKNOWN', `${text}; its setup has ${[...names].join(', ') || 'none'}.`);
}

function checkServeOptions(options: ServeOptions, log: OwnerContext): void {
  checkNodeOptions('serveEntities', options, OPTIONS, { within: { create: 'schema input' } });
  const check = (isValid: unknown, option: string, advice: string) => {
    if (!isValid) throw entityInvalidError(`option ${option} of serveEntities`, advice);
  };
  for (const name of ['caller', 'view'] as const) check(typeof options?.[name] === 'function', name, 'give a function');
  const { events = {}, reasons = {}, lists = {}, progress = {}, create, origins = [] } = options;
  for (const [name, value] of Object.entries({ reasons, lists, progress }))
    check(typeof value === 'object' && value !== null && !Array.isArray(value), name, 'give an object');
  for (const [name, list] of Object.entries(lists as Record<string, ListOptions>)) {
    if (typeof list === 'function') continue;
    check(
      typeof list?.query === 'function',
      `lists.${name}`,
      'give a function, or an object with the function "query"',
    );
    const { query: _, params, view, count, ...others } = list;
    for (const key of Object.keys(others)) check(false, `lists.${name}.${key}`, 'use params, query, view or count');
    check(params === undefined || params?.['~standard'], `lists.${name}.params`, 'give a Standard Schema');
    check(view === undefined || typeof view === 'function', `lists.${name}.view`, 'give a function');
    check(count === undefined || typeof count === 'boolean', `lists.${name}.count`, 'use true or false');
  }
  const known = [...refusingGuardsOf(log.machine).keys(), '*', ...EVENT_CODES, ...REQUEST_CODES];
  for (const [name, reason] of Object.entries(reasons)) {
    check(['string', 'function'].includes(typeof reason), `reasons.${name}`, 'give a text or a function');
    if (REQUEST_CODES.includes(name))
      check(typeof reason === 'string', `reasons.${name}`, 'give a text, because this refusal has no snapshot');
    // The machine of another version may have the guard.
    if (!known.includes(name))
      log.warn(
        'OPTION_UNKNOWN',
        `The option reasons of serveEntities names "${name}", but no transition has this guard; use one of: ${known.join(', ')}.`,
      );
  }
  for (const [type, rule] of Object.entries<StandardSchemaV1 | true>(events)) {
    check(rule === true || rule?.['~standard'], `events.${type}`, 'give a Standard Schema, or true');
    check(!/^xstate\.|\*$/.test(type), `events.${type}`, 'list no wildcard, and no event of XState itself');
    warnOfUnknownEvent(type, log);
  }
  for (const [name, rule] of Object.entries(progress)) {
    check(typeof rule === 'function', `progress.${name}`, 'give a function');
    warnOfUnknownPromise(name, log);
  }
  check(!create || typeof create.input === 'function', 'create', 'give an object with the function "input"');
  check(!create?.schema || create.schema['~standard'], 'create.schema', 'give a Standard Schema');
  const isOrigin = (text: string) => /^[\w+.-]+:\/\/[^/*]+$/.test(text);
  check(Array.isArray(origins) && origins.every(isOrigin), 'origins', 'list origins such as https://app.example.com');
  for (const name of ['maxBodyBytes', 'maxSubscriptions'] as const)
    check((options[name] ?? 1) >= 1, name, 'use a number of at least 1');
}

/** Applies the options of `serveEntities`: it finds callers, and decides what they see. */
export class EntityService {
  readonly entities: Entities;
  readonly options: ServeOptions;
  readonly events: ReadonlyMap<unknown, StandardSchemaV1 | true>;
  /** The problem of a missing or hidden entity. */
  readonly notFound: EntityProblem;
  readonly #plainEvents: readonly string[];
  readonly #parts: EntitiesParts;
  #hasWarnedOfNull = false;

  constructor(entities: Entities, options: ServeOptions) {
    const parts = partsOfEntities.get(entities);
    if (!parts) throw entityInvalidError('first argument of serveEntities', 'pass the awaited result of entities()');
    this.#parts = parts;
    checkServeOptions(options, this.instance);
    this.entities = entities;
    this.options = options;
    this.notFound = this.report(NOT_VISIBLE);
    this.events = new Map(Object.entries(options.events ?? {}));
    this.#plainEvents = Object.keys(options.events ?? {}).filter((type) => this.events.get(type) === true);
  }

  /** The parts of the running instance. A hot reload replaces it. */
  get parts(): EntitiesParts {
    return this.#parts.newest?.() ?? this.#parts;
  }

  get instance(): OwnerContext {
    return this.parts.owner;
  }

  findCaller({ request, context }: Incoming): Promise<unknown> {
    return callApp('The option "caller"', () => this.options.caller(request, context));
  }

  async authenticate(incoming: Incoming): Promise<unknown> {
    const caller = await this.findCaller(incoming).catch((error: unknown) => {
      // The usual cause is an outage of the session store, so the client should try again.
      const { code, detail } = this.report(error);
      throw new HttpRefusal(503, code, detail);
    });
    if (!isSignedIn(caller))
      throw new HttpRefusal(401, 'ENTITY_UNAUTHENTICATED', 'The request has no valid session; sign in.');
    return caller;
  }

  /** A stream must not wait longer. The other kinds on its connection would keep the page from noticing. */
  authenticateInTime(incoming: Incoming): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const timer = this.instance.clock.setTimer(() => {
        const { code, detail } = this.report(appError('The option "caller"', `it took over ${CALLER_MS} ms.`));
        reject(new HttpRefusal(503, code, detail));
      }, CALLER_MS);
      this.authenticate(incoming)
        .then(resolve, reject)
        .finally(() => timer.cancel());
    });
  }

  async read(id: string, caller: unknown): Promise<ViewedEntity | undefined> {
    return this.show(id, await this.entities.get(id).getSnapshot(), caller);
  }

  /**
   * Returns undefined for a hidden entity. `rowView` replaces the main view, but only where that allows the entity.
   * @throws SynodError `ENTITY_TOO_NEW` or `ENTITY_PARKED` if the view could misread the snapshot. The app's other
   * functions get a snapshot only after its view.
   */
  viewOf(id: string, snapshot: EntitySnapshot, caller: unknown, rowView?: ServeOptions['view']): unknown {
    if (snapshot.isTooNew) throw entityTooNewError(this.instance);
    if (isUnmigrated(snapshot))
      throw entityParkedError(entityLabel(this.entities.name, id), snapshot.error ?? 'The machine lacks its state.');
    const view = callView('The option "view"', () => this.options.view(snapshot, caller, id));
    return view && rowView ? callView('The view of a list', () => rowView(snapshot, caller, id)) : view;
  }

  /** The result is plain JSON, so that a page renders the same on the server and in the browser. */
  show(
    id: string,
    snapshot: EntitySnapshot | undefined,
    caller: unknown,
    rowView?: ServeOptions['view'],
  ): ViewedEntity | undefined {
    if (!snapshot) return undefined;
    const view = this.viewOf(id, snapshot, caller, rowView);
    if (view === undefined) return undefined;
    try {
      const can = Object.fromEntries(this.#plainEvents.map((type) => [type, this.#can(snapshot, type, caller)]));
      return { revision: snapshot.revision, view: viewAsJson(view, this.#warnOfNull), can };
    } catch (error) {
      throw appError('The option "view"', error);
    }
  }

  /** Converts an error for the caller, and logs a cause that the caller does not get. */
  report(error: unknown): EntityProblem {
    const problem = publicProblemOf(error);
    if (problem.status === 500 || isSynodError(error, 'EVENT_REFUSED'))
      this.instance.warn(problem.code, isError(error) ? error.message : describeError(error), error);
    return withFixedReason(problem, this.options.reasons);
  }

  readonly #warnOfNull = (value: number, field: string): void => {
    if (this.#hasWarnedOfNull) return;
    this.#hasWarnedOfNull = true;
    const text = `The view of "${this.entities.name}" has ${value} in the field "${field}", which a page gets as null.`;
    this.instance.warn('ENTITY_VIEW_NOT_JSON', text);
  };

  /** A guard that throws does not hide the view. */
  #can(snapshot: EntitySnapshot, type: string, caller: unknown): boolean {
    try {
      return snapshot.can(withCaller({ type }, caller));
    } catch (error) {
      this.report(appError(`Computing can.${type}`, error));
      return false;
    }
  }
}
