import { createErrors, type RequestErrors } from '@synod/replicated/internal/replica';

/** The generic errors of replicated state machines, with the store's codes and wording. */
export const requestErrors: RequestErrors = createErrors({
  prefix: 'KV',
  command: 'write',
  nothing: 'nothing was written',
  check: 'read the key',
  remove: 'delete keys',
});
