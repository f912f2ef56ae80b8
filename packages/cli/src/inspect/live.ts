import type { InspectorOptions, InspectorServer } from '@synod/inspector';
import { isSynodError } from '@synod/protocol';
import { describeError } from '@synod/statechart/internal';
import { interruptible, untilAborted } from '@synod/terminal/interrupt';
import { refusePort, usageError } from '@synod/terminal/options';
import { type Output, paint } from '@synod/terminal/output';
import { TOURS } from '@synod/workbench/tours/tours';
import { APP_URL_FILE, readAppAddress, readPublisherToken, saveAppUrl, savePublisherToken } from './app-address.ts';

/** Minimum length of a token. Shorter ones can be guessed. */
const MIN_TOKEN = 20;

/** Runs an inspector until Ctrl-C. Calls `tell` when it has started. */
export async function runInspector(
  options: InspectorOptions & { readonly port: number },
  tell: (inspector: InspectorServer) => void | Promise<void>,
): Promise<void> {
  const { startInspector } = await import('@synod/inspector');
  const inspector = await startInspector({ ...options, tours: TOURS }).catch(refusePort(options.port, 'the inspector'));
  try {
    await tell(inspector);
    await interruptible(untilAborted);
  } finally {
    await inspector.stop();
  }
}

/** Runs an inspector for apps until Ctrl-C. It keeps the port and the tokens of its last run in this directory. */
export async function inspectApps(port: number, output: Output): Promise<void> {
  const saved = await readAppAddress();
  const ownToken = given('SYNOD_APP_TOKEN');
  const receiverToken = given('SYNOD_RECEIVER_TOKEN');
  const appToken = ownToken ?? saved?.token;
  const publisherToken = await readPublisherToken();
  const tokens = {
    ...(publisherToken !== undefined && { publisherToken }),
    ...(appToken !== undefined && { appToken }),
    ...(receiverToken !== undefined && { receiverToken }),
  };
  try {
    await runInspector({ port: port || (saved?.port ?? 0), ...tokens }, async (inspector) => {
      // A token from the environment is not written to disk.
      if (ownToken === undefined)
        await Promise.all([saveAppUrl(inspector.appUrl), savePublisherToken(inspector.publisherToken)]).catch((error) =>
          output.remark(`The URL for apps will change at the next start: ${describeError(error)}`),
        );
      printAddresses(inspector, output);
    });
  } catch (error) {
    if (port !== 0 || !isSynodError(error, 'PORT_IN_USE')) throw error;
    output.remark(
      `Port ${saved?.port} from ${APP_URL_FILE} is in use, so this run has another. To change it for good, use --port.`,
    );
    await runInspector({ port, ...tokens }, (inspector) => printAddresses(inspector, output));
  }
}

function printAddresses(inspector: InspectorServer, output: Output): void {
  const { appUrl, publishUrl, publisherToken, statelyUrl, receiverServer } = inspector;
  const url = inspector.newUrl({ faults: true });
  const lines = [
    ['Page', url],
    ['XState v5', `createActor(machine, { inspect: createSynodInspector({ url: '${appUrl}' }) })`],
    [
      'Actor systems',
      `publishTrace({ url: '${publishUrl}', token: '${publisherToken}', node: system.node, trace$: system.trace$ })`,
    ],
    ['@statelyai/inspect', `createWebSocketInspector({ url: '${statelyUrl}' })`],
    ['@xstate/inspect', `createWebSocketReceiver({ server: '${receiverServer}' })`],
  ].map(([label = '', text]) => `${paint('bold', label.padEnd(20), process.stdout)}${text}`);
  output.result(lines.join('\n'), { url, appUrl, publishUrl, publisherToken, statelyUrl, receiverServer });
  output.remark(
    'No cluster is running here, so this inspector waits for apps to connect, and its page offers guided tours. Import createSynodInspector from @synod/inspector/xstate, or publishTrace from @synod/inspector/publisher. The URL of the page works once. Press Ctrl-C to stop.',
  );
}

/** Reads a token from the environment. It cannot be a flag, because every process can read command lines. */
function given(variable: string): string | undefined {
  const token = process.env[variable];
  if (token === undefined || token === '') return undefined;
  if (/^[A-Za-z0-9_-]+$/.test(token) && token.length >= MIN_TOKEN) return token;
  throw usageError(`Invalid ${variable}; use at least ${MIN_TOKEN} letters, digits, "-" or "_".`);
}
