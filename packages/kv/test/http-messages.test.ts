import { once } from 'node:events';
import { Agent, request as httpRequest, type IncomingMessage } from 'node:http';
import { connect, type Socket } from 'node:net';
import {
  createHttpCluster,
  expectProblem,
  type HttpCluster,
  request,
  sendRaw,
  until,
} from '@synod/test-support/kv/http-cluster';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';

let http: HttpCluster;
let url: string;

beforeAll(async () => {
  http = await createHttpCluster();
  url = http.servers.n1?.url as string;
});
afterAll(() => http.stop());

const HOST = 'Host: localhost\r\n';
const LAST = `${HOST}Connection: close\r\n`;

function open(): Socket {
  const socket = connect(Number(new URL(url).port), '127.0.0.1');
  onTestFinished(() => void socket.destroy());
  return socket.on('error', () => {});
}

const stored = async (key: string) => (await http.cluster.node('n1').get(key))?.value;

describe('a body', () => {
  it('is decoded correctly if chunks split its characters or its byte order mark', async () => {
    const value = '\ufeffgrüße 🦊';
    const body = [...Buffer.from(value)].map((byte) => Uint8Array.of(byte));
    expect((await request(url, { method: 'PUT', path: '/v1/kv/chunks', body })).status).toBe(201);
    expect(await stored('chunks')).toBe(value);
  });

  it.each([
    ['within its last character', [0x61, 0xe2, 0x82]],
    ['with a byte of no character before the end', [0xff, 0x61, 0x61]],
  ])('is refused if it comes in chunks and is not valid text: %s', async (_, bytes) => {
    const body = bytes.map((byte) => Uint8Array.of(byte));
    const answer = await request(url, { method: 'PUT', path: '/v1/kv/binary', body });
    expect(expectProblem(answer).code).toBe('KV_VALUE_INVALID');
    expect(await stored('binary')).toBeUndefined();
  });

  it('that is too large is refused while it still arrives, and its connection ends if the client keeps sending', async () => {
    const socket = open();
    socket.write(`PUT /v1/kv/large HTTP/1.1\r\n${HOST}Transfer-Encoding: chunked\r\n\r\n`);
    const chunk = Buffer.from(`10000\r\n${'x'.repeat(65_536)}\r\n`);
    const sending = setInterval(() => socket.write(chunk), 1);
    onTestFinished(() => clearInterval(sending));
    expect(`${(await once(socket, 'data'))[0]}`).toMatch(/^HTTP\/1.1 413 /);
    await once(socket, 'close');
    expect(await stored('large')).toBeUndefined();
  });

  it('is not stored if its client disconnects midway, and later requests succeed', async () => {
    const socket = open();
    socket.write(`PUT /v1/kv/half HTTP/1.1\r\n${HOST}Expect: 100-continue\r\nContent-Length: 4\r\n\r\nha`);
    await once(socket, 'data');
    socket.destroy();
    expect((await request(url, { method: 'PUT', path: '/v1/kv/other', body: 'x' })).status).toBe(201);
    expect(await stored('half')).toBeUndefined();
  });
});

describe('a connection', () => {
  /** Sends one request after the other on one connection. */
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  afterAll(() => agent.destroy());

  async function next(method: string, path: string, body = '', headers: Record<string, string> = {}) {
    const { hostname, port } = new URL(url);
    const outgoing = httpRequest({ hostname, port, method, path, headers, agent }).end(body);
    const [incoming] = (await once(outgoing, 'response')) as [IncomingMessage];
    const { localPort } = incoming.socket;
    await once(incoming.resume(), 'end');
    return { status: incoming.statusCode, localPort };
  }

  it('is used again after errors, whether their body was read or not', async () => {
    const answers = [
      await next('PUT', '/v1/kv/first', 'x'),
      await next('PUT', '/v1/kv/%zz', 'x'.repeat(100_000)),
      await next('POST', '/v1/kv/a', 'x'.repeat(100_000)),
      await next('PUT', '/v1/kv/a', 'x'.repeat(1_048_577)),
      await next('PUT', '/v1/kv/a', 'x'.repeat(100_000), { origin: 'http://evil.example' }),
      await next('GET', '/v1/kv/nothing'),
      await next('GET', '/v1/kv/first'),
    ];
    expect(answers.map(({ status }) => status)).toEqual([201, 400, 405, 413, 403, 404, 200]);
    expect(new Set(answers.map(({ localPort }) => localPort)).size).toBe(1);
  });

  it('gets the responses to pipelined requests in their order', async () => {
    await http.cluster.node('n1').put('piped', 'value');
    const { text } = await sendRaw(
      url,
      `PUT /v1/kv/one HTTP/1.1\r\n${HOST}Content-Length: 3\r\n\r\noneGET /v1/kv/%zz HTTP/1.1\r\n${HOST}\r\n` +
        `HEAD /v1/kv/piped HTTP/1.1\r\n${HOST}\r\nGET /v1/status HTTP/1.1\r\n${HOST}\r\nGET /v1/kv/piped HTTP/1.1\r\n${LAST}\r\n`,
    );
    expect(text.match(/(?<=HTTP\/1.1 )\d+/g)).toEqual(['400', '200', '200', '200']);
    expect(text).toMatch(/^\{"key":"one",.*\r\n\r\nvalue$/s);
    expect(await stored('one')).toBe('one');
  });
});

describe('a client that goes away after its request', () => {
  it('still gets its PUT applied', async () => {
    const socket = open();
    socket.end(`PUT /v1/kv/gone HTTP/1.1\r\n${LAST}Content-Length: 4\r\n\r\ngone`, () => socket.destroy());
    await until(async () => (await stored('gone')) === 'gone');
  });
});

describe('headers', () => {
  it.each([
    [400, 'KV_REQUEST_INVALID', 'Host: localhost\r\nHost: evil.example\r\n'],
    [400, 'KV_HEADER_INVALID', `${HOST}synod-client: 1\r\nsynod-client: 1\r\n`],
    [400, 'KV_HEADER_INVALID', `${HOST}If-None-Match: "1"\r\nIf-None-Match: *\r\n`],
    [415, 'KV_MEDIA_TYPE', `${HOST}Content-Type: text/plain\r\nContent-Type: text/plain; charset=latin1\r\n`],
  ])('are validated with all their values if repeated: %i %s', async (status, code, headers) => {
    await http.cluster.node('n1').put('repeated', 'x');
    const answer = await sendRaw(url, `PUT /v1/kv/repeated HTTP/1.1\r\n${headers}Connection: close\r\n\r\n`);
    expect({ status: answer.status, code: expectProblem(answer).code }).toEqual({ status, code });
  });

  it('are the same for HEAD and GET', async () => {
    await http.cluster.node('n1').put('head', 'grüße');
    for (const path of ['/v1/kv/head', '/v1/kv/nothing', '/v1/kv/%zz']) {
      const get = await request(url, { path });
      const head = await request(url, { method: 'HEAD', path });
      expect({ ...head.headers, date: '' }).toEqual({ ...get.headers, date: '' });
      expect({ status: head.status, text: head.text }).toEqual({ status: get.status, text: '' });
    }
  });

  it('with an absolute, dotted or percent-encoded request target address the same key', async () => {
    await http.cluster.node('n1').put('a/b', 'x');
    for (const path of ['http://localhost/v1/kv/a/b', '/x/../v1/kv/a/b', '/v1/kv/a%2fb']) {
      expect((await request(url, { path })).text).toBe('x');
    }
  });
});
