import { forTerminal } from '@synod/terminal/escape';
import type { Output } from '@synod/terminal/output';
import { effectNotesOf } from '@synod/testgen/internal';
import type { MachineSource } from '@synod/workbench/load/machine-source';

export function warnOfEffects({ subject, isProtocol }: MachineSource, output: Output): void {
  for (const note of isProtocol ? [] : effectNotesOf(subject.machine)) output.remark(forTerminal(note));
}
