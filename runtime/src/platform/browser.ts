/** The counterpart of `node.ts` in browsers. */

export const allocate = (length: number): Uint8Array => new Uint8Array(length);

export const copyInto = (target: Uint8Array, at: number, bytes: Uint8Array): void => target.set(bytes, at);

export const copyOf = (bytes: Uint8Array): Uint8Array => new Uint8Array(bytes);

export function joined(parts: readonly Uint8Array[]): Uint8Array {
  const whole = new Uint8Array(parts.reduce((length, part) => length + part.length, 0));
  let at = 0;
  for (const part of parts) {
    whole.set(part, at);
    at += part.length;
  }
  return whole;
}

const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

export function textOf(bytes: Uint8Array): string | undefined {
  try {
    return decoder.decode(bytes);
  } catch {
    return undefined;
  }
}

const turns: (() => void)[] = [];
let channel: MessageChannel | undefined;

/** Uses a `MessageChannel`, because browsers delay the timers of hidden pages by a second or more. */
export function nextTurn(callback: () => void): void {
  if (!channel) {
    channel = new MessageChannel();
    channel.port1.onmessage = () => turns.shift()?.();
  }
  turns.push(callback);
  channel.port2.postMessage(undefined);
}

export const afterMicrotasks = (): Promise<void> => new Promise((resolve) => void nextTurn(resolve));

export const withoutAsyncContext = <T>(work: () => T): T => work();

/** Leaves objects out: the console shows them, and code that hides their credentials would add 3 kB to each page. */
export const describeLogged = (value: unknown): string => (Object(value) === value ? '(object)' : String(value));

/** Leaves a log entry as it is: the console of a page shows only what its visitor already has. */
export const withoutLoggedSecrets = <T>(entry: T): T => entry;
