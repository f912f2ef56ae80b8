import { describe, expect, it } from 'vitest';
import { decodePacket, encodePacket } from '../src/packet.ts';
import { fromTimestamp, toTimestamp } from '../src/timestamp.ts';

const hex = (text: string) => Uint8Array.from(Buffer.from(text, 'hex'));

describe('timestamps', () => {
  // RFC 5905, figure 4: the date, the era, and the seconds in it.
  it.each([
    ['1900-01-01', 0, 0],
    ['1970-01-01', 0, 2_208_988_800],
    ['1972-01-01', 0, 2_272_060_800],
    ['1999-12-31', 0, 3_155_587_200],
    ['2036-02-08', 1, 63_104],
  ])('%s is in era %i, second %i', (date, era, seconds) => {
    const time = Date.parse(date);
    expect(toTimestamp(time)).toBe(BigInt(seconds) << 32n);
    // A timestamp decodes to the same time even if the reference time is in another NTP era.
    for (const years of [-60, 0, 60])
      expect(fromTimestamp(toTimestamp(time), time + years * 365 * 86_400_000)).toBe(time);
    expect(Math.floor((time / 1_000 + 2_208_988_800) / 2 ** 32)).toBe(era);
  });

  it('keep fractions of a microsecond', () => {
    const time = Date.UTC(2026, 11, 23) + 0.125;
    expect(toTimestamp(time) & 0xffff_ffffn).toBe(536_871n);
    expect(fromTimestamp(toTimestamp(time), time + 5_000)).toBeCloseTo(time, 3);
  });
});

describe('packets', () => {
  // An answer of chrony 4.3, with `local stratum 8`.
  const answer = hex(
    '240800e700000000000000007f7f0101eed614696d0313670123456789abcdefeed6146b42e0621beed6146b42e702a6',
  );

  it('from chrony are decoded', () => {
    const packet = decodePacket(answer);
    expect(packet).toMatchObject({ leap: 0, version: 4, mode: 4, stratum: 8, poll: 0, precision: -25 });
    expect(packet).toMatchObject({ rootDelay: 0, rootDispersion: 0, refid: 0x7f7f0101, origin: 0x0123456789abcdefn });
    const sentAt = fromTimestamp(packet?.transmit ?? 0n, Date.UTC(2000, 0, 1));
    expect(new Date(sentAt).toISOString()).toBe('2026-12-23T09:35:39.261Z');
    expect(packet && encodePacket(packet)).toEqual(answer);
  });

  it('encode a root delay of 1.5 s, and clamp an oversized dispersion', () => {
    const packet = decodePacket(answer);
    const bytes = packet && encodePacket({ ...packet, rootDelay: 1_500, rootDispersion: 1e12 });
    expect(Buffer.from(bytes ?? []).toString('hex', 4, 12)).toBe('00018000ffffffff');
  });

  it.each([
    ['nothing', hex('')],
    ['a byte too few', answer.slice(1)],
    ['a byte too many', Uint8Array.from([...answer, 0])],
    ['version 0', Uint8Array.from([0x04, ...answer.slice(1)])],
    ['version 5', Uint8Array.from([0x2c, ...answer.slice(1)])],
  ])('%s is not a packet', (_, bytes) => {
    expect(decodePacket(bytes)).toBeUndefined();
  });
});
