import { describe, expect, it } from 'vitest';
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
