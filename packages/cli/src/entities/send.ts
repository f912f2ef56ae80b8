import { openKind, queueEvent } from '@synod/entities/internal/operator';
import { Output } from '@synod/terminal/output';
import { callerOf } from './repair.ts';
import { type StoreFlags, withStore } from './store.ts';

type SendFlags = StoreFlags & Readonly<{ by?: string; key?: string; machineVersion?: number }>;

export async function runSend(name: string, id: string, event: { type: string }, flags: SendFlags): Promise<void> {
  const output = new Output(flags.json === true);
  const options = { by: callerOf(flags), key: flags.key, version: flags.machineVersion };
  await withStore(flags, 'send', (access) => openKind(access, name, (kind) => queueEvent(kind, id, event, options)));
  const { type } = event;
  output.result(`queued ${JSON.stringify(type)} for ${name} ${JSON.stringify(id)}`, { kind: name, id, queued: type });
  output.remark(
    `The app delivers it ${flags.data ? 'at its next start' : 'while it runs'}. See the result with "synod entities show", or a rejection with "synod entities kept".`,
  );
}
