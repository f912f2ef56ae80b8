/** @module-tag slow */
import { afterAll, it } from 'vitest';
import { snippets } from '../src/snippets.ts';
import { followPage } from './support/play.ts';
import { uninstall } from './support/project.ts';

const PAGE = 'packages/docs/book/webhooks.md';

/** Without `onError`, an outage of the provider parks a booking in its charge. */
const WITHOUT_ON_ERROR = [
  ['booking.ts', ", onError: 'waiting'", ''],
  ['provider.ts', '  if (!ledger', "  if (process.env.OUTAGE) throw new Error('down');\n  if (!ledger"],
  ['booking.ts', '900_000', '900_000_000'],
] as const;

const SCRIPT = `import { createHmac } from 'node:crypto';
import { createSystem, createVirtualClock } from 'synod/runtime';
import { openBookings } from './webhook.ts';

const clock = createVirtualClock();
const system = await createSystem({ node: 'a', clock });
const { bookings, webhook } = await openBookings(system, 'secret');
const booking = bookings.get('1');

async function deliver(label: string, ageSeconds = 0) {
  const data = { object: { metadata: { booking: '1' } } };
  const body = JSON.stringify({ id: 'evt', type: 'payment_intent.payment_failed', data });
  const t = Math.floor(Date.now() / 1000) - ageSeconds;
  const v1 = createHmac('sha256', 'secret').update(t + '.' + body).digest('hex');
  const headers = { 'stripe-signature': 't=' + t + ',v1=old,v1=' + v1 };
  const response = await webhook(new Request('http://localhost/', { method: 'POST', headers, body }));
  console.log(label, response.status, await response.text());
}

process.env.OUTAGE = 'yes';
await booking.create({ id: '1', cents: 500 });
await booking.send({ type: 'PAY' });
await clock.advance(600_000);
console.log('parked:', (await bookings.count({ status: 'parked' })).total);
await deliver('while parked:');
process.env.OUTAGE = '';
await booking.resume();
await deliver('stale:', 3600);
await deliver('resumed:');
console.log((await booking.getSnapshot())?.value);
await system.shutdown();
`;

const OUTPUT = 'parked: 1\nwhile parked: 503\nstale: 400\nresumed: 200 stored\nreleased\n';

afterAll(uninstall);

it("the book's webhook is repeated until its parked booking is resumed", { tags: 'exhaustive' }, async () => {
  const files = snippets([PAGE])
    .filter(({ language }) => language === 'ts')
    .map((block) => {
      const changes = WITHOUT_ON_ERROR.filter(([file]) => file === block.info);
      return { ...block, text: changes.reduce((text, [, from, to]) => text.replace(from, to), block.text) };
    });
  await followPage(PAGE, [
    ...files,
    { language: 'ts', info: 'parked.ts', text: SCRIPT, line: 0 },
    { language: 'sh', info: '', text: 'npx synod shape booking.ts\nnpx jiti parked.ts', line: 0 },
    { language: 'text', info: '', text: OUTPUT, line: 0 },
  ]);
});
