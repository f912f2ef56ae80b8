import { appendFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { object, safeParse, string } from 'valibot';
import { expect, it } from 'vitest';
import { assertEvent, fromPromise } from 'xstate';
import { canReject } from '../../src/summary/rejections.ts';
import { fieldsChangedBy, mayMutate, onlyMutatesContext, outsideCallsOf } from '../../src/summary/summary.ts';

const FORM = object({ name: string() });
const OUTER = {
  validate: (form: unknown) => safeParse(FORM, form),
  assertEvent,
  readFile,
  ROWS: [{ n: 1 }],
  fromPromise,
  service: { remove: (id: string) => appendFileSync('never-written.txt', id) },
  foreign: (() => {}).bind(null),
  sleep: (ms: number) => new Promise((resolve) => setTimeout(resolve, ms)),
};
const compile = (code: string) => new Function(...Object.keys(OUTER), `return ${code}`)(...Object.values(OUTER));

it.each([
  ['() => new Promise((resolve) => setTimeout(resolve, 1))', false],
  ['async ({ input }) => { await sleep(input.ms); return { at: Date.now() }; }', false],
  ['async () => { try { return (await fetch("/")).ok; } catch (error) { return { text: error.message }; } }', false],
  ['() => fetch("/").then((response) => response.json()).catch(() => null)', false],
  ['async () => { try { return fetch("/"); } catch { return false; } }', true],
  ['async () => { try { await fetch("/"); } finally { console.log(1); } }', true],
  ['async () => { try { await fetch("/"); } catch (error) { throw error; } }', true],
  ['() => new Promise((_, reject) => setTimeout(reject, 1))', true],
  ['() => new Promise((resolve) => resolve(fetch("/")))', true],
  ['() => sleep(1).then(() => JSON.parse("{"))', true],
  ['async ({ input }) => ({ name: input.user.name })', true],
  ['async ({ input }) => ({ name: input.user?.address?.city })', false],
  ['async ({ input }) => ({ name: input.user.address?.city })', true],
  ['async ({ input }) => new Date(input.day).toISOString()', true],
  ['({ input }) => input', true],
  ['() => Promise.reject(1)', true],
  ['foreign', true],
  [
    'async () => { try { await readFile("a"); } catch (e) { return e instanceof Error ? e.message : String(e); } }',
    false,
  ],
  ['() => Promise.allSettled([fetch("/")])', false],
  ['() => Promise.all([sleep(1), sleep(2)])', false],
  ['() => Promise.all([sleep(1), fetch("/")])', true],
  ['async () => ROWS.filter((row) => row.n > 1)', false],
  ['async () => ROWS.filter((row) => row.user.name)', true],
  ['async ({ input }) => ({ n: ROWS[input.at].n })', true],
])('decides whether %s can reject', (code, expected) => expect(canReject(compile(code))).toBe(expected));

it.each([
  ['service.remove(event.id)', ['service.remove']],
  ['return { removed: service.remove(event.id) }', ['service.remove']],
  ['return { timer: setTimeout(() => {}) }', ['setTimeout']],
  ['localStorage.setItem("a", localStorage.getItem("b")); foreign()', ['localStorage.setItem', 'foreign']],
  ['assertEvent(event, "GO"); console.log(event); return { a: foreign(event) }', []],
  ['enqueue(() => fetch("/")); spawn(fromPromise(() => fetch("/"))); return { later: () => fetch("/") }', []],
])('names the outside calls of %s', (code, names) =>
  expect(outsideCallsOf(compile(`({ event, enqueue, spawn }) => { ${code} }`))).toEqual(names),
);

it.each([
  ['for (var row of Array.from(context.rows.values())) {} row.done = true', ['rows']],
  ['new Map(context.rows.map((row) => [row.id, row])).get(1).done = true', ['rows']],
  ['const mark = (node) => { node.done = true; node.children.forEach(mark); }; mark(context.tree)', ['tree']],
  ['delete context.user?.name', ['user']],
  ['Reflect.set(context.user, "name", 1)', ['user']],
  ['[...context.rows].sort(); Array.from(context.rows).pop(); structuredClone(context).user.name = 1', []],
])('finds the fields that %s changes', (code, fields) => {
  const action = compile(`({ context }) => { ${code} }`);
  expect([fieldsChangedBy(action), onlyMutatesContext(action)]).toEqual([fields, fields.length > 0]);
});

it('does not take the copy that a library fills for the context', () =>
  expect(fieldsChangedBy(compile('({ context }) => validate(context.form)'))).toEqual([]));

it('ends for a recursion over many fields', () => {
  const visits = [...'abcdefg'].map((name) => `visit(node.${name});`).join('');
  const code = `({ context }) => { const visit = (node) => { node.seen = true; ${visits} }; visit(context.tree); }`;
  expect(fieldsChangedBy(compile(code))).toEqual(['tree']);
});

it('stops following closures that call each other very often, and takes them for unknown code', () => {
  const actionWith = (calls: number) => {
    const levels = Array.from({ length: 8 }, (_, at) => `const f${at + 1} = (x) => [${`f${at}(x), `.repeat(calls)}];`);
    return new Function(`return ({ context }) => { const f0 = (x) => x; ${levels.join(' ')} f8(context); }`)();
  };
  expect([1, 12].map((calls) => mayMutate(actionWith(calls)))).toEqual([false, true]);
});
