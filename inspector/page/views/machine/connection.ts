import { computed, signal } from '@preact/signals';
import type {
  CopiedTest,
  MachineChoice,
  MachineFrame,
  MachinePageState,
  MachineRequest,
  ValueSample,
} from '../../../src/model/system/machine-page.ts';
import { connected, notice } from '../../state/store.ts';

const RETRY_MS = 1_000;
/** The server closes the connection after a larger frame. */
const MAX_FRAME_BYTES = 16 * 1024;

export const pageState = signal<MachinePageState | undefined>(undefined);
/** The id of the root or child whose chart the user has chosen. */
export const chosenMachine = signal<string | undefined>(undefined);
export const shownMachine = computed(() => {
  const machines = pageState.value?.view?.machines;
  return machines?.find(({ id }) => id === chosenMachine.value) ?? machines?.[0];
});
/** The payloads that the user has edited, by the id of their choice. */
export const drafts = signal<ReadonlyMap<string, ValueSample>>(new Map());

let socket: WebSocket | undefined;
let awaitedTest: { resolve(test: CopiedTest): void; reject(error: Error): void } | undefined;

/** Connects to the page's server, and reconnects whenever the connection is lost. */
export function connectToMachine(): void {
  const url = new URL('watch', location.href);
  url.protocol = url.protocol === 'https:' ? 'wss:' : 'ws:';
  socket = new WebSocket(url);
  socket.onopen = () => (connected.value = true);
  socket.onmessage = ({ data }) => receive(JSON.parse(data));
  socket.onclose = () => {
    connected.value = false;
    awaitedTest?.reject(new Error('the page is not connected'));
    setTimeout(connectToMachine, RETRY_MS);
  };
}

function receive(frame: MachineFrame): void {
  if (frame.type === 'test') awaitedTest?.resolve(frame.test);
  else if (frame.type === 'state') {
    if (frame.state.selected.id !== pageState.value?.selected.id) drafts.value = new Map();
    if (frame.state.savedAt !== pageState.value?.savedAt) notice.value = undefined;
    pageState.value = frame.state;
  } else if (frame.request === 'test') awaitedTest?.reject(new Error(frame.text));
  else notice.value = { ok: false, text: frame.text.replace(/^USAGE: /, '') };
}

export function request(frame: MachineRequest): void {
  const text = JSON.stringify(frame);
  notice.value = undefined;
  if (!connected.value) notice.value = { ok: false, text: 'The page is not connected. Run "synod inspect" again.' };
  else if (new Blob([text]).size > MAX_FRAME_BYTES)
    notice.value = { ok: false, text: 'The value is too long to edit here; export it in "cases".' };
  else socket?.send(text);
}

/** Takes a step with the edited payload, or else with `sample`. */
export function take({ id, samples }: MachineChoice, sample: ValueSample | undefined = samples[0]): void {
  request({ type: 'take', choice: id, value: (drafts.value.get(id) ?? sample)?.value });
}

export const requestTest = (): Promise<CopiedTest> =>
  new Promise((resolve, reject) => {
    awaitedTest = { resolve, reject };
    request({ type: 'test' });
    if (!connected.value) reject(new Error('the page is not connected'));
  });
