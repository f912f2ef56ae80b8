import { canonical, isPlain } from '@synod/protocol/internal/values';
import { MachineRun } from '../play/machine-adapter.ts';
import { applyStimulus, startImplementation, type UnnamedTestCase } from '../play/play.ts';
import type { TestSubject } from '../steps/subject.ts';
import type { Expectation } from '../steps/test-case.ts';
import { deepCopy } from '../values/deep-copy.ts';
import { matches } from '../values/equality.ts';
import { anything } from '../values/instance.ts';

/** Adds to a test what the child machines do in each step. A value that differs between two runs matches any value. */
export function withChildren(model: TestSubject, test: UnnamedTestCase): UnnamedTestCase {
  const one = childrenIn(model, test);
  const other = childrenIn(model, test);
  if (one.every((children) => children.length === 0)) return test;
  const at = (step: number) => ({ children: commonOf(one[step], other[step]) as (typeof one)[number] });
  const steps = test.steps.map((step, index) => ({ ...step, ...at(index + 1) }));
  return { ...test, start: { ...test.start, ...at(0) }, steps };
}

function childrenIn({ machine, hosted }: TestSubject, { input, steps }: UnnamedTestCase) {
  const run = new MachineRun(machine, undefined, { hosted });
  const seen: NonNullable<Expectation['children']>[] = [];
  const observe = () => seen.push(deepCopy(run.observe({ children: [] }).children ?? []));
  startImplementation(run, input);
  observe();
  for (const step of steps) {
    applyStimulus(run, step);
    observe();
  }
  run.stop();
  return seen;
}

function commonOf(a: unknown, b: unknown): unknown {
  if (matches(a, b)) return a;
  if (!isPlain(a) || !isPlain(b) || canonical(Object.keys(a)) !== canonical(Object.keys(b))) return anything;
  const parts = Object.keys(a).map((key) => [key, commonOf(a[key], b[key])] as const);
  return Array.isArray(a) ? parts.map(([, part]) => part) : Object.fromEntries(parts);
}
