import { defineProtocol, type Received, rulesFor } from '@synod/protocol';
import { compile, type Engine } from '@synod/statechart';
import { setup } from 'xstate';
import { activationMachine } from '../activation.ts';
import * as messages from '../messages.ts';
import { ENTITY_CLIENTS } from './clients.ts';
import { awaitsStore, isTurnDue, type ModelOwnerContext, NEW_OWNER, unshared } from './context.ts';
import { WAKE } from './driver.ts';
import { SqlDriver } from './sql-driver.ts';
import { ROW_STORE } from './store.ts';

export type ModelOwnerEvent =
  | Received<messages.ModelRequest | messages.FromRowStore>
  | { readonly type: 'turn.due' | 'owner.timeout' | 'owner.close' | 'owner.drain' }
  | { readonly type: 'sql.return' | 'sql.throw' | 'scan.due' }
  | { readonly type: 'machine.timer'; readonly name: string }
  /** `node` gets the next token. */
  | { readonly type: 'owner.lapse' | 'owner.crash' | 'owner.depose'; readonly node: string };

const { types, act } = rulesFor<{
  context: ModelOwnerContext;
  event: ModelOwnerEvent;
  input: Pick<ModelOwnerContext, 'token' | 'isDiskFull' | 'scans'>;
  message: messages.ModelAnswer | messages.ToRowStore;
  emitted: never;
}>();

function handle(driver: SqlDriver, event: ModelOwnerEvent): void {
  const { owner } = driver;
  if (event.type.startsWith('owner.')) owner.faults++;
  if ('node' in event) driver.sent.push({ type: 'Assign', node: event.node });
  switch (event.type) {
    case 'Request':
      return driver.receive(event);
    case 'Result':
      if (event.call !== owner.call) return;
      return event.isLoad ? driver.loaded(event.row, event.outcome === 'refused') : driver.written(event.outcome);
    case 'Grant':
      return driver.acquire(event.token);
    case 'turn.due':
      return driver.takeTurn();
    case 'machine.timer':
      driver.startMachine();
      return driver.dispatch([{ name: event.name }]);
    case 'sql.return':
    case 'sql.throw':
      return driver.endFunction(event.type === 'sql.return' ? 'hold' : 'failure');
    case 'scan.due':
      return driver.receive({ id: WAKE, isExpired: false });
    case 'owner.timeout':
      if (!awaitsStore(owner)) return;
      owner.call++;
      return owner.awaits === 'commit' ? driver.written('unknown') : driver.loaded(null);
    case 'owner.drain':
      return driver.tell({ type: 'Drain' });
    case 'owner.close':
      return driver.tell({ type: 'Close' });
    case 'owner.lapse':
      owner.token = 0;
      return driver.tell({ type: 'Close' });
    case 'owner.crash':
      Object.assign(owner, { token: 0, chart: null, undo: null });
      // The answers of `unload` stand for the timeouts of the clients.
      return driver.unload();
  }
}

/** The owner's only action. A mutant replaces the chart of `engine`, or the driver. */
export const driving = (engine: Engine, Driver = SqlDriver) =>
  act((context, event) => {
    const driver = new Driver(engine, context);
    handle(driver, event);
    const { owner, sent } = unshared(driver);
    const isDue = {
      'turn.due': isTurnDue(owner),
      'sql.return': owner.sql === 'running',
      'scan.due': owner.scans && owner.awaits === null,
    };
    const timers = Object.keys(isDue) as (keyof typeof isDue)[];
    return {
      change: owner,
      send: sent.map((message) => ({ to: message.type === 'Answer' ? ENTITY_CLIENTS : ROW_STORE, message })),
      cancel: timers,
      set: timers.filter((type) => isDue[type]).map((type) => ({ id: type, delayMs: 1, event: { type } })),
    };
  });

const drive = { actions: 'driveChart' } as const;

const machine = setup({ types, actions: { driveChart: driving(compile(activationMachine)) } }).createMachine({
  id: 'entityOwner',
  context: ({ input: { token, isDiskFull, scans } }) => ({ ...NEW_OWNER, token, isDiskFull, scans }),
  initial: 'driving',
  states: {
    driving: {
      on: {
        Request: drive,
        Result: drive,
        Grant: drive,
        'turn.due': drive,
        'scan.due': drive,
        'machine.timer': drive,
        'sql.*': drive,
        'owner.*': drive,
      },
    },
  },
});

/** An owner of one entity. It runs the same compiled chart as the owner of `synod/entities`. */
export const modelOwner = defineProtocol({
  name: 'entity-owner',
  channels: 'lossy',
  machine,
  messages: { Request: messages.request, Result: messages.result, Grant: messages.grant },
  view: { facts: { token: 'token', steps: '*published' }, story: { steps: { driveChart: '' } } },
});
