/** @module-tag exhaustive */

import { createServer as createHttpServer } from 'node:http';
import { type AddressInfo, connect, createServer, type Server } from 'node:net';
import { useBrowser } from '@synod/test-support/browser';
import { connectPublisher } from '@synod/test-support/inspector';
import { expect, it, onTestFinished } from 'vitest';
import { startInspector } from '../src/index.ts';

const open = useBrowser();

async function inspected() {
  const inspector = await startInspector();
  onTestFinished(() => inspector.stop());
  return inspector;
}

/** Starts a server on a free loopback port, and closes it when the test ends. */
async function listening(server: Server): Promise<number> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

it('a link from another site opens the page, even after its token was used', async (context) => {
  const inspector = await inspected();
  const link = `<!doctype html><title>chat</title><a href="${inspector.newUrl()}">inspector</a>`;
  const port = await listening(
    createHttpServer((_, response) => response.writeHead(200, { 'content-type': 'text/html' }).end(link)),
  );
  const { page } = await open(context, `http://localhost:${port}/`);
  await page.context().unrouteAll();
  for (const _ of ['new', 'used']) {
    await page.goto(`http://localhost:${port}/`);
    await page.getByRole('link').click();
    await page.getByRole('navigation', { name: 'Nodes' }).waitFor();
    expect(page.url()).toMatch(new RegExp(`^http://127.0.0.1:${inspector.port}/(#.*)?$`));
  }
});

it('the page works behind a tunnel with a different host name and port', async (context) => {
  const inspector = await inspected();
  const port = await listening(
    createServer((client) => {
      const server = connect(inspector.port, '127.0.0.1');
      for (const each of [client, server]) each.on('error', () => each.destroy());
      client.pipe(server).pipe(client);
    }),
  );
  const { page, complaints } = await open(
    context,
    `http://tunnel.localhost:${port}/${new URL(inspector.newUrl()).search}`,
  );
  await page.getByText('No process publishes its trace yet.').waitFor();
  await connectPublisher(inspector, 'n1');
  await page.locator('nav [data-node=n1]').waitFor();
  expect(complaints).toEqual([]);
});
