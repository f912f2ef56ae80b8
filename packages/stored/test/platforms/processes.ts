import { fork } from 'node:child_process';
import { once } from 'node:events';
import { storedMachine } from '@synod/stored';
import { expect, onTestFinished } from 'vitest';
import { order } from './order.ts';
import type { Recipe } from './recipe.ts';

/** Starts `app-process.ts` until the end of the test. `recipe` is a module that exports `open` and `orderRows`. */
export function startProcesses(count: number, recipe: string, address: string) {
  const start = async () => {
    const child = fork(new URL('app-process.ts', import.meta.url), [recipe, address], { execArgv: [] });
    const exit = once(child, 'close');
    onTestFinished(async () => void (child.kill('SIGKILL') && (await exit)));
    const ended = () => exit.then(([code]) => Promise.reject(new Error(`The process has ended with ${code}.`)));
    const next = async () => (await Promise.race([once(child, 'message'), ended()]))[0];
    await next();
    return { child, exit, next };
  };
  return Promise.all(Array.from({ length: count }, start));
}

/** Two processes open the database as the recipe does, create the same order, and each sends it 100 events. */
export async function expectTwoProcesses(recipe: string, address: string, rows: Recipe['rows']): Promise<void> {
  const id = crypto.randomUUID();
  const reports = (await startProcesses(2, recipe, address)).map(({ child, next }) => {
    child.send({ id, types: Array.from({ length: 100 }, () => 'ADD') });
    return next();
  });
  expect((await Promise.all(reports)).toSorted((a, b) => a.isRepeat - b.isRepeat)).toEqual([
    { notices: 100, isRepeat: false },
    { notices: 100, isRepeat: true },
  ]);
  expect((await storedMachine({ machine: order, ...rows }).get(id))?.snapshot.context.count).toBe(200);
}
