/** @module-tag slow */

import { writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { assign, createMachine, fromPromise } from 'xstate';
import { searchMachine } from '../../src/index.ts';

class ApiError extends Error {}

const OUTER = {
  ApiError,
  isApiError: (error: unknown) => error instanceof ApiError,
  isError: (error: unknown) => error instanceof Error,
  TEXTS: { 404: { text: 'Missing' } },
  foreign: (() => {}).bind(null),
  writeFileSync,
};
const compile = (code: string) => new Function(...Object.keys(OUTER), `return ${code}`)(...Object.values(OUTER));

const input = { items: [1], user: { name: 'Ann' }, client: { get() {}, search() {}, send() {} } };

function loader(code: string, onError?: object, done = {}) {
  const states = { busy: { invoke: { id: 'job', src: 'job', input, onDone: 'done', onError } }, done, failed: {} };
  return createMachine({ context: {}, initial: 'busy', states } as never, {
    actors: { job: fromPromise(compile(code)) },
  });
}

const storing = (text: string) => ({
  target: 'failed',
  actions: assign({ text: compile(`({ context, event: { error } }) => ${text}`) }),
});

async function outcomeOf(...args: Parameters<typeof searchMachine>) {
  const { verdict, doubts } = await searchMachine(...args);
  return verdict === 'unknown' && doubts.some(({ kind }) => kind === 'guess') ? 'guess' : verdict;
}

describe('a promise without onError', () => {
  const CAUGHT = 'try { await fetch("/"); } catch { return false; }';
  const DOUBTFUL = 'async () => { foreign(); }';

  it.each([
    ['holds', `const c = new AbortController(); const t = setTimeout(() => c.abort()); ${CAUGHT} clearTimeout(t)`],
    ['holds', `const form = new FormData(); form.append("a", input.a); ${CAUGHT}`],
    ['holds', `const query = new URLSearchParams({ a: "1" }).toString(); ${CAUGHT}`],
    ['guess', `const headers = new Headers({ a: foreign() }); ${CAUGHT}`],
    ['guess', 'return input.user.name'],
    ['guess', 'return new Promise((resolve) => setTimeout(() => resolve(input.user)))'],
    ['guess', 'await Promise.resolve(input.user)'],
    ['guess', 'return input.items.map((item) => item + 1)'],
    ['guess', 'return new Promise((resolve) => { new foreign(() => resolve(1)).start(); })'],
    ['guess', 'try { await fetch("/"); } catch (error) { foreign(error.response?.data, error.message.length); }'],
    ['guess', 'try { await fetch("/"); } catch (error) { foreign(error.response && error.response.data); }'],
    ['guess', 'throw new Error("Provide this actor")'],
    ['guess', 'if (!input.user) throw new Error("No user")'],
    ['guess', 'const { items } = input; if (items.length === 0 || items.length > 9) throw new Error("Items")'],
    ['guess', 'if (input.user?.name !== undefined) return 1; throw new Error("No name")'],
    ['guess', 'if (!foreign(input.user)) throw new Error("Invalid")'],
    ['guess', 'return input.user ? 1 : Promise.reject("No user")'],
    ['guess', 'return new Promise((resolve, reject) => { if (!input.user) return reject("No user"); resolve(1); })'],
    ['violated', 'if (!input.owner) throw new Error("No owner")'],
    ['violated', 'if (input.user.name !== "Ann") return 1; throw new Error("Ann")'],
    ['violated', 'return new Promise((resolve, reject) => (input.items.length < 2 ? reject("Few") : resolve(1)))'],
    ['violated', 'if (Math.random() < 0.5) throw new Error("Unlucky")'],
    ['violated', 'if (!input.user) throw new Error("No user"); await fetch("/")'],
    ['violated', 'if (!input.owner) return; try { await fetch("/"); } catch (error) { throw error; }'],
    ['violated', 'if (!input.owner) return; return fetch("/").catch((error) => { throw error; })'],
    ['violated', 'await foreign()'],
    ['violated', 'return foreign()'],
    ['violated', 'return input.client.get("/")'],
    ['violated', 'const found = input.client.search("a"); await found'],
    ['violated', 'await Promise.all(input.items.map((item) => input.client.get(item)))'],
    ['violated', 'for await (const part of foreign()) console.log(part)'],
    ['violated', 'return new Promise((resolve, reject) => foreign(resolve, reject))'],
    ['violated', 'return { user: JSON.parse(input.text) }'],
    ['violated', 'writeFileSync("never-written.txt", "")'],
    ['violated', 'try { await fetch("/"); } catch (error) { return error.response.data; }'],
  ])('gives "%s" for %s', async (outcome, code) => {
    expect(await outcomeOf(loader(`async ({ input }) => { ${code} }`))).toBe(outcome);
  });

  it('follows its fail cases', async () => {
    const outcomeWith = (fail: string[]) => outcomeOf(loader(DOUBTFUL), { cases: { actors: { job: { fail } } } });
    expect([await outcomeWith([]), await outcomeWith(['no'])]).toEqual(['holds', 'violated']);
  });

  it('is violated by a later input that meets the condition of its throw', async () => {
    const src = fromPromise(compile('async ({ input }) => { if (input.isLate) throw new Error("Late"); }'));
    const call = (isLate: boolean, onDone: string) => ({ invoke: { id: 'job', src, input: { isLate }, onDone } });
    const states = { first: call(false, 'second'), second: call(true, 'done'), done: {} };
    expect(await outcomeOf(createMachine({ initial: 'first', states } as never))).toBe('violated');
  });

  it('is a guess if only an invented value meets the condition of its throw', async () => {
    const src = fromPromise(compile('async ({ input }) => { if (input.size > 9) throw new Error("Large"); }'));
    const UPLOAD = [{ guard: compile('({ event }) => event.size === 50 || event.size === 2'), target: 'busy' }];
    const busy = {
      invoke: { id: 'job', src, input: compile('({ event }) => ({ size: event.size })'), onDone: 'idle' },
    };
    const machine = createMachine({ initial: 'idle', states: { idle: { on: { UPLOAD } }, busy } } as never);
    expect(await outcomeOf(machine)).toBe('guess');
    expect(await outcomeOf(machine, { cases: { events: { UPLOAD: [{ size: 50 }] } } })).toBe('violated');
  });

  it('does not hide a later promise with the same id', async () => {
    const invoke = { id: 'job', src: fromPromise(() => fetch('/')) };
    expect(await outcomeOf(loader(DOUBTFUL, undefined, { invoke }))).toBe('violated');
  });
});

it.each([
  ['holds', 'if (e instanceof ApiError) throw e; throw new ApiError()'],
  ['holds', 'if (!(e instanceof ApiError)) throw new ApiError(); throw e'],
  ['holds', 'if (isApiError(e)) throw e; throw new ApiError()'],
  ['holds', 'throw e instanceof ApiError ? e : new ApiError()'],
  ['holds', 'const error = e instanceof ApiError ? e : new ApiError(); console.log(error.message); throw error'],
  ['holds', 'return Promise.reject(e instanceof ApiError ? e : new ApiError())'],
  ['violated', 'if (e instanceof ApiError) throw new ApiError(); throw e'],
  ['violated', 'if (e instanceof Error) throw e; throw new ApiError()'],
  ['violated', 'if (isError(e)) throw e; throw new ApiError()'],
  ['violated', 'if (e instanceof ApiError || e.name === "Error") throw e; throw new ApiError()'],
])('gives "%s" for a handler that needs an ApiError after %s', async (outcome, code) => {
  const promise = `async () => { try { return await fetch("/"); } catch (e) { ${code} } }`;
  expect(await outcomeOf(loader(promise, storing('error.info.code')))).toBe(outcome);
});

it.each([
  ['violated', 'undefined'],
  ['violated', 'error.status === 401 ? undefined : "Refused"'],
  ['violated', 'error.code === "A" ? "a" : error.code === "B" ? "b" : error.code === "C" ? undefined : "d"'],
  ['violated', 'context.user.name'],
  ['guess', 'TEXTS[error.info.code].text'],
  ['holds', '"Code " + error.info.code'],
  ['holds', '"Issues: " + error.issues.map((issue) => issue.path.join(".")).join()'],
])('gives "%s" if an assignment turns an ApiError into %s', async (outcome, text) => {
  const machine = loader('() => fetch("/")', storing(`error instanceof ApiError ? ${text} : "Offline"`));
  const holds = compile('({ value, context }) => value !== "failed" || !!context.text');
  expect(await outcomeOf(machine, { properties: [{ name: 'Explained', kind: 'always', holds }] })).toBe(outcome);
});
