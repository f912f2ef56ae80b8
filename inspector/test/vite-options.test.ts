import type { IncomingMessage } from 'node:http';
import type { ServerOptions } from 'vite';
import { expect, it } from 'vitest';
import { synod } from '../src/vite/plugin.ts';
import { appRefusal, pageRefusal } from '../src/vite/refusal.ts';

const request = (headers: object, remoteAddress = '127.0.0.1') =>
  ({ headers: { host: 'localhost:5173', ...headers }, socket: { remoteAddress } }) as IncomingMessage;
const origin = 'https://shop.test';

it.each<[object, ServerOptions]>([
  [{ origin: 'http://localhost:8000' }, {}],
  [{ origin }, { cors: { origin } }],
  [{ origin }, { cors: { origin: ['https://other.test', /\.test$/] } }],
  [{ origin }, { cors: { origin: (asked, answer) => answer(null as never, asked === origin) } }],
  [{ origin }, { cors: true }],
  [{ host: 'vite.shop.test:5173' }, { allowedHosts: ['.shop.test'] }],
])('admits %j with %j as an app, but not as a page', async (headers, config) => {
  expect(await appRefusal(request(headers), config)).toBeUndefined();
  expect(pageRefusal(request(headers))).toContain(Object.values(headers)[0]);
});

it.each<[object, ServerOptions, string]>([
  [{ origin }, {}, `"${origin}" is not allowed. Add it to server.cors.origin`],
  [{ origin: 'http://localhost.shop.test' }, {}, 'server.cors'],
  [{ origin: 'null' }, {}, 'server.cors'],
  [{ origin: 'http://localhost:8000' }, { cors: false }, 'server.cors'],
  [{ origin }, { cors: { origin: (_, answer) => answer(new Error('no'), true) } }, 'server.cors'],
  [{ origin: '\u009b2J' }, {}, '"?2J"'],
  [{ host: 'myshop.test' }, { allowedHosts: ['.shop.test'] }, 'server.allowedHosts'],
  [{ host: 'shop.test', origin }, { allowedHosts: true }, 'server.allowedHosts'],
  [{ via: '1.1 proxy' }, { cors: true }, 'a proxy: it has "via"'],
])('refuses the app %j with %j, and names the cause', async (headers, config, cause) => {
  expect(await appRefusal(request(headers), config)).toContain(cause);
});

it('refuses other machines, whatever Vite allows', async () => {
  expect(await appRefusal(request({}, '192.0.2.1'), { cors: true })).toContain('192.0.2.1');
  expect(pageRefusal(request({}, '192.0.2.1'))).toContain('192.0.2.1');
});

it.each([
  [{ redact: () => true }, 'a list of field names'],
  [{ filter: () => true }, 'has no option "filter"'],
  [{ name: 'my shop' }, 'not a valid app name'],
  [{ url: '5173' }, 'must be a URL'],
  [{ redact: ['iban,ssn'] }, 'hides nothing'],
])('rejects inspectAll: %o', (inspectAll, cause) => {
  expect(() => synod({ inspectAll: inspectAll as never })).toThrow(cause);
});
