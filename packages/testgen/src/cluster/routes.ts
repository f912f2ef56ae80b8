import { type Address, nodeOf } from '@synod/protocol';
import type { ClusterStart, ClusterStep } from './case.ts';

/** Tracks the type, sender and receiver of each numbered message of a test. */
export class Routes {
  readonly sent = new Map<
    number,
    { readonly type: string; readonly from: Address | undefined; readonly to: Address }
  >();
  readonly #members: readonly Address[];

  constructor(start: readonly ClusterStart[]) {
    this.#members = start.map(({ at }) => at);
    for (const each of start) this.note(each);
  }

  note(step: ClusterStart | ClusterStep): void {
    for (const { id, to, message } of step.sends ?? [])
      if (id !== undefined) this.sent.set(id, { type: message.type, from: this.takerOf(step), to });
  }

  takerOf(step: ClusterStart | ClusterStep): Address | undefined {
    if ('deliver' in step) return this.sent.get(step.deliver)?.to;
    if ('restart' in step) return this.#members.find((member) => nodeOf(member) === step.restart);
    return 'at' in step ? step.at : undefined;
  }
}
