import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, type TestContext, vi } from 'vitest';
import { findProgram } from './program.ts';

/**
 * Starts nginx on loopback with the directives of one `location`, and stops it after the test.
 * Returns its host and port.
 */
export const startNginx = (context: Pick<TestContext, 'skip'>, directives: string): Promise<string> =>
  startNginxWith(context, (authority) => `server { listen ${authority}; location / { ${directives} } }`);

/** Like `startNginx`, with the whole content of the block `http`. */
export async function startNginxWith(
  context: Pick<TestContext, 'skip'>,
  httpOf: (authority: string) => string,
): Promise<string> {
  const program = findProgram(context, 'nginx');
  const directory = mkdtempSync(join(tmpdir(), 'synod-nginx-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  // nginx cannot listen on port 0.
  const probe = createServer().listen(0, '127.0.0.1');
  await once(probe, 'listening');
  const authority = `127.0.0.1:${(probe.address() as AddressInfo).port}`;
  await once(probe.close(), 'close');
  const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${name};`);
  writeFileSync(
    join(directory, 'nginx.conf'),
    `daemon off; master_process off; pid pid; error_log stderr; events {}
    http { access_log off; ${paths.join(' ')} ${httpOf(authority)} }`,
  );
  const child = spawn(program, ['-p', directory, '-c', 'nginx.conf', '-e', 'stderr']);
  let log = '';
  child.stderr.on('data', (text) => {
    log += text;
  });
  onTestFinished(async () => {
    if (child.kill('SIGKILL')) await once(child, 'exit');
  });
  // nginx writes this file once it listens.
  await vi.waitFor(() => expect(existsSync(join(directory, 'pid')), log).toBe(true), { timeout: 30_000, interval: 10 });
  return authority;
}
