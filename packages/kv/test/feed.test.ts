/** @module-tag slow */

import { streamOf } from '@synod/protocol';
import { expect, it } from 'vitest';
import type { KvFilter } from '../src/changes.ts';
import { ChangeFeed, type FeedReader } from '../src/watch/feed.ts';

const createFeed = () => new ChangeFeed({ maxChanges: 1, maxUnits: 1_000 }, 0);

it('a change does not touch the 1,000 watches that it does not match, and still advances their cursors', () => {
  const feed = createFeed();
  let touched = 0;
  const readers = Array.from({ length: 1_000 }, (_, at) => {
    const filter = at % 2 ? { key: `key/${at}` } : { prefix: `prefix/${at}/` };
    const get = (target: object, name: string) => ++touched && Reflect.get(target, name);
    return new Proxy<FeedReader>({ filter, cursor: '0', next() {}, interrupted() {} }, { get });
  });
  for (const reader of readers) feed.add(reader);
  touched = 0;
  feed.push(1, [{ key: 'other', revision: 1, value: '' }]);
  expect(touched).toBe(0);
  expect(new Set(readers.map((reader) => feed.cursorOf(reader)))).toEqual(new Set(['1']));
  touched = 0;
  feed.push(2, [{ key: 'prefix/2/a', revision: 2, value: '' }]);
  expect(touched).toBeGreaterThan(0);
});

it('after 30,000 evicted changes, the feed refuses watches that missed one, and accepts watches of other keys', () => {
  const feed = createFeed();
  const random = streamOf(1);
  const changes = Array.from({ length: 30_000 }, (_, at) => ({
    key: `busy/${random.next()}`,
    revision: at + 1,
    value: '',
  }));
  for (const change of changes) feed.push(change.revision, [change]);
  for (const { key, revision } of changes.filter((_, at) => at % 97 === 0)) {
    for (const filter of [{ key }, { prefix: key.slice(0, revision % 20) }] satisfies KvFilter[]) {
      expect(feed.covers(filter, `${revision - 1}`)).toBe(false);
    }
  }
  expect([feed.covers({ prefix: 'quiet/' }, '0'), feed.covers({ key: 'busy/quiet' }, '0')]).toEqual([true, true]);
});
