import { type Address, upTo } from '@synod/protocol';
import { describe, expect, it } from 'vitest';
import { Store } from '../../_shared/store/test/support.ts';
import type { ServerContext, ServerSettings } from '../context.ts';
import { specification } from '../index.ts';
import { primaryBackupMembers } from '../verify/model.ts';
import { latestView } from '../verify/properties.ts';

const S1 = 'store@n1' as const;
const S2 = 'store@n2' as const;
const S3 = 'store@n3' as const;

class Servers extends Store {
  constructor(nodes: number, settings: Partial<ServerSettings> = {}) {
    super(specification, primaryBackupMembers(nodes, settings));
    this.deliver();
  }

  takeForDead(server: Address): this {
    this.take('views@v', { type: 'server.silent', server } as never);
    return this;
  }

  tick(server: Address): this {
    this.request(server, 'tick');
    return this;
  }

  dataOf(server: Address) {
    return this.contextOf<ServerContext>(server)
      .rows.map(({ value }) => value)
      .toObject();
  }
}

/** Two servers. The second is out of the view, and has missed 150 writes. */
function behind(keptEntries: number): Servers {
  const two = new Servers(2, { keptEntries }).write(S1, 'old', 0).deliver().takeForDead(S2).deliver();
  for (const number of upTo(150)) two.write(S1, `k${number}`, number);
  two.replies();
  two.delivered = [];
  return two;
}

describe('a write', () => {
  it('sent to a backup is forwarded to the primary, and answered only after all backups acknowledge it', () => {
    const three = new Servers(3);
    three.delivered = [];
    expect(
      three
        .write(S2, 'x', 1)
        .deliver(({ to }) => to !== S3)
        .replies(),
    ).toEqual([]);
    expect(three.deliver().replies()).toEqual([1]);
    expect(three.delivered).toEqual(['Forward', 'Update', 'Ack', 'Update', 'Ack']);
  });

  it('blocked by a dead backup succeeds once a new view excludes that backup', () => {
    expect(new Servers(3).write(S1, 'x', 1).without(S3).takeForDead(S3).deliver().replies()).toEqual([1]);
  });

  it('is refused while a backup lags too far', () => {
    const two = new Servers(2, { mode: 'asynchronous', maxLag: 1 });
    expect(two.write(S1, 'x', 1).write(S1, 'x', 2).without(S2).replies()).toEqual([1, 'UNAVAILABLE']);
    expect(two.tick(S1).deliver().write(S1, 'x', 3).replies()).toEqual([3]);
  });
});

describe('fail-over', () => {
  it.each([
    ['synchronous', 'UNKNOWN'],
    ['asynchronous', 'lost'],
  ] as const)(
    '%s: a replaced primary answers a write with "%s", and adopts the data of the new primary',
    (mode, answer) => {
      const two = new Servers(2, { mode }).write(S1, 'x', 'kept').deliver().takeForDead(S1).deliver();
      two.write(S1, 'y', 'lost').deliver().tick(S1).deliver();
      expect(two.replies()).toEqual(['kept', answer]);
      expect(two.states).toMatchObject({ [S1]: 'backup', [S2]: 'primary.serving' });
      expect([two.dataOf(S1), two.dataOf(S2)]).toEqual([{ x: 'kept' }, { x: 'kept' }]);
    },
  );

  it('waits for the primary if no backup has caught up, even after a crash of the view service', () => {
    const two = behind(10).tick(S2).without(S1);
    two.restart('views@v');
    expect(latestView(two.takeForDead(S1).deliver().views)).toMatchObject({ primary: S1, active: false });
    expect(two.tick(S1).deliver().read(S2, 'k150').deliver().replies()).toEqual([150]);
  });
});

describe('catch-up', () => {
  it.each([
    ['log', 1_000, 0],
    ['state', 10, 3],
  ])('brings a backup up to date by %s if the log keeps %i entries', (_, keptEntries, parts) => {
    const two = behind(keptEntries).tick(S2).deliver();
    expect(two.delivered.filter((type) => type === 'State')).toHaveLength(parts);
    expect(two.dataOf(S2)).toEqual(two.dataOf(S1));
    expect(two.takeForDead(S1).deliver().read(S2, 'k150').replies()).toEqual([150]);
  });

  it('restarts a state transfer after a crash of the backup, whose old data stays intact', () => {
    const two = behind(10).tick(S2);
    two.deliver(({ message }) => message.type !== 'State' || !two.delivered.includes('State'));
    two.restart(S2);
    expect(two.dataOf(S2)).toEqual({ old: 0 });
    expect(two.deliver().dataOf(S2)).toEqual(two.dataOf(S1));
  });
});
