// The names that an app with a stored machine imports from Synod.

export { deadline } from '@synod/protocol';
export { cron } from '@synod/protocol/cron';
export { storedMachine } from '@synod/stored';
export { testRows } from '@synod/stored/test';
