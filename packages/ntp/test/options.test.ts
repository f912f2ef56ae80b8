import { expect, it } from 'vitest';
import { parseClockOptions } from '../src/options.ts';

it('a clock serves beyond loopback only in a trusted network', () => {
  const serve = { host: '0.0.0.0', port: 123 };
  expect(() => parseClockOptions({ serve })).toThrow(expect.objectContaining({ code: 'PORT_UNPROTECTED' }));
  expect(parseClockOptions({ serve, trustedNetwork: true }).serve).toEqual(serve);
  expect(parseClockOptions({ serve: {} }).serve?.host).toBe('127.0.0.1');
});
