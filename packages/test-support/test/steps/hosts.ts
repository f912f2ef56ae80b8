import { entities } from '@synod/entities';
import { createMemoryStorage, createSystem, createVirtualClock } from '@synod/runtime';
import { storedMachine } from '@synod/stored';
import { onTestFinished } from 'vitest';
import type { AnyEventObject, AnyMachineSnapshot, AnyStateMachine } from 'xstate';

// Runs one machine on each host, behind one interface. Only the public functions of each host are used.

export const START = Date.UTC(2030, 0, 1);

export interface SendOptions {
  readonly key?: string;
  readonly by?: unknown;
  readonly if?: (snapshot: AnyMachineSnapshot) => boolean;
}

export interface Subject {
  /** Resolves with the outcome. Work that needs no time has ended by then. */
  send(event: AnyEventObject, options?: SendOptions): Promise<unknown>;
  /** The state and the context. A host that stores them is restarted first, unless it has failed. */
  read(): Promise<{ value: unknown; context: Record<string, unknown> }>;
  advance(ms: number): Promise<void>;
  /** Why it waits for `retry` or `resume`. */
  failure(): Promise<string | undefined>;
  retry(): Promise<void>;
  /** The codes that the log or `onError` has got. */
  readonly codes: string[];
}

function viewOf(snapshot: object | undefined) {
  const { value, context } = snapshot as AnyMachineSnapshot;
  return { value, context };
}

async function openRow(machine: AnyStateMachine): Promise<Subject> {
  let now = START;
  let row: { json: string; revision: number; wakeAt: number | null } | undefined;
  const codes: string[] = [];
  const stored = storedMachine({
    machine,
    uncheckedShape: true,
    now: () => now,
    onError: (error) => codes.push(Object(error).code),
    load: () => row && { snapshot: JSON.parse(row.json), revision: row.revision },
    save(_, { snapshot, wakeAt }, revision) {
      if (revision !== row?.revision) return false;
      row = { json: JSON.stringify(snapshot), revision: (revision ?? 0) + 1, wakeAt };
      return true;
    },
  });
  await stored.create('1');
  return {
    codes,
    send: async (event, options) => (await stored.send('1', event, options)).outcome,
    read: async () => viewOf((await stored.get('1'))?.snapshot),
    async advance(ms) {
      const end = now + ms;
      while (row?.wakeAt != null && row.wakeAt <= end) {
        now = Math.max(now, row.wakeAt);
        await stored.wake('1');
      }
      now = end;
    },
    failure: async () => (await stored.get('1'))?.error ?? undefined,
    retry: async () => void (await stored.retry('1')),
  };
}

async function startSystem() {
  const clock = createVirtualClock(START);
  const codes: string[] = [];
  const log = ({ code }: { code: string }) => codes.push(code);
  const system = await createSystem({ node: 'a', clock, storage: createMemoryStorage(), log });
  onTestFinished(() => system.shutdown());
  const settled = <T>(call: Promise<T>) => call.finally(() => clock.advance(0));
  return { system, codes, settled, advance: (ms: number) => clock.advance(ms) };
}

async function openEntity(machine: AnyStateMachine): Promise<Subject> {
  const { system, codes, settled, advance } = await startSystem();
  const open = () => entities({ system, name: 'subject', machine, uncheckedShape: true });
  let kind = await open();
  const failure = async () => (await kind.get('1').getSnapshot())?.error as string | undefined;
  await settled(kind.get('1').create());
  return {
    codes,
    advance,
    failure,
    send: async (event, options) => (await settled(kind.get('1').send(event, options as never))).outcome,
    async read() {
      await kind.close();
      kind = await open();
      return viewOf(await kind.get('1').getSnapshot());
    },
    // `resume` rejects if the entity is parked again.
    retry: async () => void (await settled(kind.get('1').resume()).catch(() => {})),
  };
}

async function openActor(machine: AnyStateMachine, persist: boolean): Promise<Subject> {
  const { system, codes, settled, advance } = await startSystem();
  const open = () => settled(system.spawn('subject', machine, { persist, uncheckedShape: true }));
  let actor = await open();
  const failure = async () => system.parked.map(({ error }) => String(error))[0];
  return {
    codes,
    advance,
    failure,
    send: async (event) => Object(await settled(actor.dispatch(event))).outcome,
    async read() {
      if (persist && !(await failure())) {
        await actor.stop();
        actor = await open();
      }
      return viewOf(actor.getSnapshot());
    },
    retry: async () => void (await settled(system.resume('subject'))),
  };
}

export const HOSTS = {
  row: openRow,
  entity: openEntity,
  persisted: (machine: AnyStateMachine) => openActor(machine, true),
  plain: (machine: AnyStateMachine) => openActor(machine, false),
};

export type Host = keyof typeof HOSTS;
