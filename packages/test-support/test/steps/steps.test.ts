import { describe, expect, it, vi } from 'vitest';
import { createMachine, fromPromise } from 'xstate';
import { CASES } from './cases.ts';
import { HOSTS, type Host } from './hosts.ts';

describe.each(Object.entries(CASES))('%s', (_, cases) => {
  const runs = cases.flatMap((each) =>
    (each.hosts ?? (Object.keys(HOSTS) as Host[])).map((host) => ({ ...each, host })),
  );

  it.each(runs.map((each) => [each.host, each.name, each] as const))('%s: %s', async (host, _name, each) => {
    const log: unknown[] = [];
    const subject = await HOSTS[host](each.machine(log));
    expect(await each.run(subject, log)).toEqual(each.except?.[host] ?? each.expected);
  });
});

it.each(Object.keys(HOSTS) as Host[])(
  '%s: the creator learns that an action after the first promise has thrown',
  async (host) => {
    const charge = vi.fn(() => new Promise(setImmediate));
    const machine = createMachine({ entry: () => JSON.parse('{'), invoke: { src: fromPromise(charge) } });
    await expect(HOSTS[host](machine)).rejects.toThrow('JSON');
    expect(charge).toHaveBeenCalledOnce();
  },
);
