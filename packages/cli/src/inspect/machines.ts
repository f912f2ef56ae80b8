import { readFileSync, statSync } from 'node:fs';
import { referenceOf } from '@synod/files/internal/modules';
import { startMachineInspector } from '@synod/inspector/internal';
import { isSynodError } from '@synod/protocol';
import { interruptible, untilAborted } from '@synod/terminal/interrupt';
import { refusePort } from '@synod/terminal/options';
import type { Output } from '@synod/terminal/output';
import type { GlobalsOptions } from '@synod/workbench/load/globals';
import { isSpecificationName, specificationIn } from '@synod/workbench/load/specifications';
import { MachineProcess } from '@synod/workbench/machine/process';
import { MachineSession } from '@synod/workbench/machine/session';

const MODULE = /\.[cm]?[jt]sx?$/;

/** Whether an argument names XState machines, and not a protocol or a saved run. @throws SynodError `NOT_A_MACHINE`. */
export async function namesMachines(target: string, { setup, dom }: GlobalsOptions): Promise<boolean> {
  if (isSpecificationName(target)) return false;
  const { file, name } = referenceOf(target);
  const stats = statSync(file, { throwIfNoEntry: false });
  if (stats?.isDirectory()) return name === undefined && !specificationIn(file);
  if (!stats?.isFile()) return false;
  if (name !== undefined || !MODULE.test(file)) return name !== undefined;
  const text = readFileSync(file, 'latin1');
  const mayBeProtocol = /\b(defineS|s)pecification\b/.test(text);
  if (!mayBeProtocol && /\bcreateMachine\b/.test(text) && !/export\s*\*/.test(text)) return true;
  const probe = new MachineProcess();
  // If the module cannot be loaded, its text decides which loader reports that.
  return probe
    .ask('isMachine', { module: file, setup, dom })
    .catch((error) => (isSynodError(error, 'NOT_A_MACHINE') && !mayBeProtocol ? Promise.reject(error) : !mayBeProtocol))
    .finally(() => probe.stop());
}

/** Serves the page of a module's or a folder's machines until Ctrl-C. */
export async function inspectMachines(
  target: string,
  { port, setup, dom }: GlobalsOptions & { readonly port: number },
  output: Output,
): Promise<void> {
  const session = new MachineSession(target, { setup, dom });
  await interruptible(async (signal) => {
    await session.start();
    const inspector = await startMachineInspector(session, port).catch(refusePort(port, 'the inspector'));
    const url = inspector.newUrl({ faults: true });
    output.result(url, { url });
    output.remark('Open this URL in a browser; it works once. The page follows each save. Press Ctrl-C to stop.');
    await untilAborted(signal);
    await inspector.stop();
  }).finally(() => session.stop());
}
