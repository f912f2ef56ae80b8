import type { SequentialObject } from '@synod/protocol';
import { type Map as ImmutableMap, Map as immutableMap } from 'immutable';
import type { StoreRequest, StoreValue } from './messages.ts';

/** A store as the judges of linearizability and sequential consistency take it. */
export const storeObject: SequentialObject<ImmutableMap<string, StoreValue>, StoreRequest, StoreValue> = {
  initial: immutableMap(),
  apply: (values, request) =>
    request.type === 'Write'
      ? [values.set(request.key, request.value), request.value]
      : [values, values.get(request.key, null)],
  key: ({ key }) => key,
};

/** A store as the judges of the weaker levels take it. */
export const storeMemory = {
  initial: null,
  access: (request: StoreRequest, output: unknown) =>
    request.type === 'Write'
      ? { kind: 'write' as const, key: request.key, value: request.value }
      : { kind: 'read' as const, key: request.key, value: output },
};
