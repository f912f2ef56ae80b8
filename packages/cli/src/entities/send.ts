import { randomUUID } from 'node:crypto';
import { openKind, queueEvent, queueEventForAll } from '@synod/entities/internal/operator';
import { Output } from '@synod/terminal/output';
import { printQueryWarnings } from './list.ts';
import { callerOf, deliveryText, queuedReport, type RepairFlags, runRepair, selectionOf } from './repair.ts';
import { withStore } from './store.ts';
import { printWarning } from './text.ts';

type SendFlags = RepairFlags & { readonly key?: string };

const USED_KEY = 'An entity that has had the key ignores the event. A new event needs a new key.';

export async function runSend(name: string, id: string | undefined, event: { type: string }, flags: SendFlags) {
  const { machineVersion: version, ...filters } = flags;
  const which = selectionOf(id, filters);
  const remark = `${deliveryText(flags)} See the result with "synod entities show", or a rejection with "synod entities kept".`;
  if (typeof which !== 'string') {
    const { key = randomUUID() } = flags;
    const report = { ...queuedReport('send', event, remark), key, asIs: 'had the key before', asIsRemark: USED_KEY };
    return runRepair(report, name, flags, async (kind, options) => {
      await printQueryWarnings(kind, filters);
      // The key comes first, because the command may be killed.
      if (flags.key === undefined)
        printWarning(flags, `To repeat this command without sending twice, add --key ${key}`);
      return queueEventForAll(kind, which, event, { ...options, key, version });
    });
  }
  const output = new Output(flags.json === true);
  const options = { by: callerOf(flags), key: flags.key, version };
  const isRepeated = await withStore(flags, 'send', (access) =>
    openKind(access, name, (kind) => queueEvent(kind, which, event, options)),
  );
  const { type } = event;
  output.result(`queued ${JSON.stringify(type)} for ${name} ${JSON.stringify(id)}`, { kind: name, id, queued: type });
  if (isRepeated) printWarning(flags, USED_KEY);
  else output.remark(remark);
}
