import { signal } from '@preact/signals';
import type { TraceStore } from '../../src/model/store/trace-store.ts';
import type { ResultFrame } from '../../src/model/system/wire.ts';

/** A read or write that this page has sent. */
export interface SentKeyRequest {
  readonly id: number;
  readonly control: 'read' | 'write';
  readonly key: string;
  /** The request's records are in this trace, from the index `from` on. */
  readonly trace: TraceStore;
  readonly from: number;
  readonly result?: ResultFrame;
}

/** The page's latest read or write. */
export const keyRequest = signal<SentKeyRequest | undefined>(undefined);

/** Takes the result of the latest request. Returns false if the result is for something else. */
export function settleKeyRequest(result: ResultFrame): boolean {
  if (keyRequest.value?.id !== result.id) return false;
  keyRequest.value = { ...keyRequest.value, result };
  return true;
}

/** Ends a request whose answer cannot arrive any more. */
export function abandonKeyRequest(): void {
  const { id, result } = keyRequest.peek() ?? {};
  const message = 'The page lost its connection to the inspector.';
  if (id !== undefined && !result)
    settleKeyRequest({ type: 'result', id, ok: false, code: 'CONTROL_LOST', message, isInDoubt: true });
}
