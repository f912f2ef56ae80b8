import * as v from 'valibot';
import { describe, expect, it } from 'vitest';
import { createMachine } from 'xstate';
import type { ProtocolDefinition } from '../src/define/protocol.ts';
import { seededEntropy } from '../src/define/supplies.ts';
import { validateMessage } from '../src/host/messages.ts';
import { Stepper } from '../src/host/stepper.ts';
import { assert, decodeTrace, defineProtocol, encodeTrace, Sequence, SynodError, secret } from '../src/index.ts';
import { withoutSecrets } from '../src/secrets/hide-secrets.ts';
import { describeEvent } from '../src/trace/brief.ts';
import { redactRecord } from '../src/trace/redact-record.ts';

const PIN = 'correct horse';

const machine = createMachine({ on: { OpenSafe: { actions: 'open' } } });
const safe = (fields: v.ObjectEntries, more: Partial<ProtocolDefinition<typeof machine>> = {}) =>
  defineProtocol({
    name: 'safe',
    machine,
    messages: { OpenSafe: v.strictObject({ type: v.string(), ...fields }) },
    ...more,
  });

describe('a field is secret', () => {
  it('if secret() marks it at any depth, if secrets lists it, or if it is the entropy field', () => {
    const text = secret(v.string());
    const fields = {
      plain: v.string(),
      optional: v.optional(text),
      piped: v.pipe(text, v.minLength(1)),
      list: v.array(v.union([v.object({ inner: text, shown: v.number() })])),
      byName: v.record(v.string(), text),
    };
    const { secrets = [] } = safe(fields, { secrets: ['named'], needs: ['entropy', 'wall'] });
    expect(secrets.toSorted()).toEqual(['byName', 'entropy', 'inner', 'named', 'optional', 'piped']);
    expect(safe({ plain: v.string() })).not.toHaveProperty('secrets');
  });

  it('only if allowed: marking "from" or a whole message throws', () => {
    expect(() => safe({}, { secrets: ['from'] })).toThrow('"from" cannot be secret');
    expect(() => safe({}, { messages: { OpenSafe: secret(v.object({})) } })).toThrow('secret() outside a field');
  });
});

describe('a secret is hidden', () => {
  it('in collections, class instances and cyclic objects, without mutating the original', () => {
    class Holder {
      pin = PIN;
    }
    const shared = { open: [1] };
    const value = {
      map: new Map([['a', { pin: PIN }]]),
      set: new Set([new Holder()]),
      log: Sequence.from([{ pin: [PIN] }]),
      shared,
      pin: null,
    };
    const pin = '(secret)';
    const shown = withoutSecrets(Object.assign(value, { self: value }), ['pin']);
    expect(shown).toEqual({ map: { a: { pin } }, set: [{ pin }], log: [{ pin }], shared, pin: null, self: '(cycle)' });
    expect(shown.shared).toBe(shared);
    expect(value.map.get('a')).toEqual({ pin: PIN });
  });

  it('in a wrapped message from a sender without a protocol, and the record lists the hidden field', () => {
    safe({ pin: secret(v.string()) });
    const inner = { type: 'OpenSafe', pin: PIN };
    const message = { type: 'Publish', message: inner };
    const event = redactRecord({ type: 'send', id: 'a:1', from: 'system@a', to: 'system@b', message }, () => undefined);
    const line = encodeTrace({ seq: 1, at: 0, node: 'a', clock: {}, ...event });
    expect(decodeTrace(line)).toMatchObject({ message: { message: { pin: '(secret)' } }, hidden: ['pin'] });
    expect(describeEvent(inner)).toBe('OpenSafe{pin:"(secret)"}');
  });

  it('in the error about an invalid message', () => {
    const protocol = safe({
      pins: secret(v.record(v.string(), v.number())),
      box: v.object({ pin: secret(v.string()) }),
    });
    const message = { type: 'OpenSafe', pins: { [PIN]: PIN }, box: PIN };
    expect(validateMessage(protocol, message).error?.message).toBe(
      'safe: invalid message "OpenSafe": pins: does not fit the schema; box: does not fit the schema.',
    );
  });

  it.each([
    ['an assertion', (pin: string) => assert(false, `${pin} is wrong`), 'AssertionError: (secret) is wrong'],
    [
      'a coded error',
      (pin: string) => {
        throw new SynodError('WRONG', `${pin} is wrong`, { cause: pin, details: { pin } });
      },
      'SynodError: (secret) is wrong',
    ],
    [
      'an error of a library',
      (pin: string) => JSON.parse(pin.slice(0, 7)),
      'The machine threw SyntaxError; its text is withheld',
    ],
  ])('in %s that a machine throws', (_, fail, text) => {
    const failing = createMachine({ context: ({ input }) => fail((input as { pin: string }).pin) });
    const stepper = new Stepper(defineProtocol({ name: 'safe', machine: failing, messages: {}, secrets: ['pin'] }));
    let error = new Error('nothing was thrown');
    try {
      stepper.start({ pin: PIN });
    } catch (thrown) {
      error = thrown as Error;
    }
    expect(String(error)).toContain(text);
    expect(error.stack).toContain('secrets.test.ts');
    expect(JSON.stringify([error, error.stack, error.cause])).not.toContain('correct');
  });
});

it('seededEntropy returns 256 bits that depend only on its argument', () => {
  expect(seededEntropy('a')).toMatch(/^[0-9a-f]{64}$/);
  expect(new Set(['a', 'b', 'a'].map(seededEntropy)).size).toBe(2);
});
