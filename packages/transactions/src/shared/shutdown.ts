import { drain } from '../drain.ts';
import type { Held } from '../resources.ts';
import type { Transactions } from '../types.ts';
import { leaseMsOf, type SharedContext } from './context.ts';
import type { OpenTransactions } from './open.ts';

const POLL_MS = 50;

/** The transactions of all instances that were prepared when the shutdown began, and still are. */
class StillPrepared {
  /** Undefined until the resources have answered. */
  held: readonly Held[] | undefined;
  /** Set if a resource has failed to give its first list, and so may hold any transaction. */
  isIncomplete = false;

  async watch({ resources, settings, scheduler }: SharedContext): Promise<void> {
    // A failure changes nothing in the list. The scan for leftovers logs it.
    const list = (name: string) =>
      resources.listHeld(name).catch(() => {
        this.isIncomplete ||= !this.held;
        return this.held?.filter(({ resource }) => resource === name) ?? [];
      });
    while (this.held?.length !== 0) {
      const all = (await Promise.all(Array.from(settings.resources.keys(), list))).flat();
      const ids = new Set((this.held ?? all).map(({ id }) => id));
      this.held = all.filter((each) => resources.owns(each) && ids.has(each.id));
      await scheduler.sleep(POLL_MS);
    }
  }
}

/**
 * Finishes this instance's transactions.
 * It may be the last instance, so it also waits until it can take over those of a dead one.
 */
export async function shutDown(
  host: SharedContext,
  open: OpenTransactions,
  runs: ReadonlySet<unknown>,
  inDoubt: Transactions['inDoubt'],
): Promise<void> {
  const { node, scheduler, runtime } = host;
  open.isClosing = true;
  for (const each of open.all.values()) each.giveUp(`The coordinator ${node} shut down.`);
  const prepared = new StillPrepared();
  void prepared.watch(host);
  const end = runtime.clock.now() + 2 * leaseMsOf(host);
  const listed = new Set(open.all.keys());
  const others = () => {
    for (const { id } of inDoubt()) listed.add(id);
    return prepared.held?.filter(({ id }) => !listed.has(id)) ?? [];
  };
  const isBusy = () => runs.size > 0 || open.all.size > 0 || !prepared.held;
  const mayHoldOthers = () => others().length > 0 || !prepared.held || prepared.isIncomplete;
  const holdsLocks = () =>
    [...open.all.values()].some(({ pending }) => [...pending.values()].some((each) => !each.needsOperator)) ||
    (mayHoldOthers() && runtime.clock.now() < end);
  const left = () => [...inDoubt(), ...others()];
  await drain(host, { isBusy, holdsLocks, inDoubt: left }, 'let another instance run before you change their tables');
  scheduler.stop();
}
