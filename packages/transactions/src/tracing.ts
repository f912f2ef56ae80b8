import { chartOf, type Protocol } from '@synod/protocol';
import { IN_DOUBT_NOTE, type InDoubtReport } from '@synod/protocol/internal/trace';
import type { System, Timer } from '@synod/runtime';
import { internalsOf, wallTime } from '@synod/runtime/internal/hosting';
import { CHARTS } from './charts.ts';
import type { TransactionInDoubt } from './types.ts';

/** The time between reports. A younger transaction is not reported, because it most likely finishes by itself. */
const REPORT_MS = 1_000;
const MAX_PARTS = 100;

/** Reports the transactions in doubt to the trace, while it has a subscriber. `inDoubt` lists the oldest first. */
export function traceInDoubt(system: System, inDoubt: () => readonly TransactionInDoubt[]): void {
  const { tracer, clock } = internalsOf(system).host;
  let timer: Timer | undefined;
  const report = (wasEmpty: boolean): void => {
    if (!tracer.watched) return;
    const now = wallTime(clock);
    // A clock that was set back must not hide a transaction.
    const all = inDoubt().filter(({ since }) => Math.abs(now - since) >= REPORT_MS);
    timer = clock.setTimer(() => report(all.length === 0), REPORT_MS);
    if (all.length > 0 || !wasEmpty)
      tracer.record({
        type: 'note',
        code: IN_DOUBT_NOTE,
        text: summarize(system.node, all),
        inDoubt: reportOf(all, now),
      });
  };
  const begin = (): void => {
    timer?.cancel();
    timer = clock.setTimer(() => report(false), 0);
  };
  if (tracer.watched) begin();
  tracer.subscribed$.subscribe({ next: begin, complete: () => timer?.cancel() });
}

function summarize(node: string, all: readonly TransactionInDoubt[]): string {
  const count = new Set(all.map(({ id }) => id)).size;
  const awaited = [...new Set(all.flatMap(({ waitingFor }) => waitingFor))].filter((each) => each !== node).sort();
  const waiting = awaited.length > 0 ? `, and waits for ${awaited.join(', ')}` : '';
  return `${node} has ${count || 'no'} ${count === 1 ? 'transaction' : 'transactions'} in doubt${waiting}.`;
}

/** No chart runs for an orphan, of which the host has no record. */
const roleOf = ({ protocol, resource, state }: TransactionInDoubt): Protocol | undefined =>
  state === 'orphaned' ? undefined : CHARTS[protocol][resource === undefined ? 'coordinator' : 'participant'].protocol;

function reportOf(all: readonly TransactionInDoubt[], now: number): InDoubtReport {
  const oldest = all.slice(0, MAX_PARTS);
  const roles = [...new Set(oldest.flatMap((part) => roleOf(part) ?? []))];
  const parts = oldest.map((part) => {
    // The text of an error stays out of the trace, because it may quote an operation.
    const { id, protocol, resource, state, decision, blocked, waitingFor, since, error } = part;
    const chart = roles.indexOf(roleOf(part) as Protocol);
    const failing = error !== undefined;
    return { id, protocol, resource, chart, state, decision, blocked, failing, waitingFor, since };
  });
  return { now, parts, omitted: all.length - parts.length, charts: roles.map(({ machine }) => chartOf(machine)) };
}
