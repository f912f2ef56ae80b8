/** @module-tag exhaustive */
/** @module-tag upgrade */

import { releasesFrom } from '@synod/test-support/old-build';
import { describe, expect, it, vi } from 'vitest';
import type { AnyStateMachine } from 'xstate';
import { type Build, NEW_BUILD } from './builds.ts';
import { SHARED_STORES } from './deployment.ts';
import { type Restart, storedDeployment } from './stored-deployment.ts';

/** An entity is parked after about 40 seconds of restarts. That happens only while a fixture is written. */
const PATIENCE = { timeout: 90_000 };
const IDS = ['accepted', 'declined'];

interface InvoiceCode {
  readonly charge: (id: string) => Promise<unknown>;
  /** Whether `onDone` and `onError` throw, so that the promise's result stays in the row. */
  readonly hasBug: boolean;
}

function invoiceOf({ xstate }: Build, { charge, hasBug }: InvoiceCode): AnyStateMachine {
  const actions = xstate.assign(({ event }) => {
    if (hasBug) throw new Error('planted');
    return { receipt: event.output, reason: event.error?.message };
  });
  const invoke = {
    src: 'charge',
    input: ({ context }: { context: { id: string } }) => context.id,
    onDone: { target: 'paid', actions },
    onError: { target: 'failed', actions },
  };
  const actors = { charge: xstate.fromPromise(({ input }: { input: string }) => charge(input)) };
  return xstate.setup({ actors }).createMachine({
    context: ({ input }: { input: string }) => ({ id: input }),
    initial: 'charging',
    states: { charging: { invoke }, paid: {}, failed: {} },
  } as never) as never;
}

async function openInvoices(restart: Restart, build: Build, code: InvoiceCode) {
  const instances = await restart(build);
  const [invoices] = await Promise.all(instances.map(({ open }) => open('invoice', invoiceOf(build, code))));
  return invoices ?? expect.fail('no instance');
}

async function writeResults(restart: Restart, old: Build): Promise<void> {
  async function charge(id: string) {
    if (id === 'declined') throw new Error('no funds');
    return { number: 17, at: new Date(5) };
  }
  const invoices = await openInvoices(restart, old, { charge, hasBug: true });
  for (const id of IDS) await invoices.get(id).create(id);
  for (const id of IDS)
    await expect
      .poll(() => invoices.get(id).getSnapshot(), PATIENCE)
      .toMatchObject({ status: 'parked', waiting: { promises: [{ hasResult: true }] } });
}

describe.each(releasesFrom('0.7.0'))('the output and the error of a promise that $version stored', (release) => {
  it.for(['local', 'exported', ...SHARED_STORES] as const)(
    'reach the corrected machine without a second call, on the %s store',
    async (source) => {
      const { restart } = await storedDeployment(release, source, 'results', writeResults);
      const charge = vi.fn(async () => {});
      const invoices = await openInvoices(restart, NEW_BUILD, { charge, hasBug: false });
      for (const id of IDS) await invoices.get(id).resume();
      await expect
        .poll(() => invoices.get('accepted').getSnapshot(), PATIENCE)
        .toMatchObject({ value: 'paid', context: { receipt: { number: 17, at: new Date(5) } } });
      await expect
        .poll(() => invoices.get('declined').getSnapshot(), PATIENCE)
        .toMatchObject({ value: 'failed', context: { reason: 'no funds' } });
      expect(charge).not.toHaveBeenCalled();
    },
  );
});
