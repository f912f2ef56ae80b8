import { expect, test } from 'vitest';
import { type EntitySource, encodeFields, shownText } from '../src/record/entities/source.ts';

test("an entity's live values follow the names and paths of its history", () => {
  const source = { redact: ['iban', 'user.ssn'] } as unknown as EntitySource;
  const context = {
    payerIban: 'LEAK',
    user: { ssn: 'LEAK' },
    body: 'IBAN=LEAK',
    form: { name: 'iban', value: 'LEAK' },
  };
  expect(JSON.stringify([encodeFields(source, { context }), shownText(source, context.body)])).not.toContain('LEAK');
  expect(encodeFields(source, { ssn: 1 })).toEqual({ ssn: 1 });
});

test("an entity's live values follow its exemptions", () => {
  const source = { redact: ['!payments.authorization'] } as unknown as EntitySource;
  const context = { payments: [{ authorization: { currency: 'EUR', cvc: 'LEAK' } }], authorization: 'LEAK' };
  expect(JSON.stringify(encodeFields(source, { context })).match(/EUR|LEAK/g)).toEqual(['EUR']);
});
