import { loadCompanionExport, referenceOf, referenceText, withDomIfNeeded } from '@synod/files/internal/modules';
import { SynodError } from '@synod/protocol';
import { describeIssues } from '@synod/protocol/internal/host';
import * as v from 'valibot';
import type { PayloadOptions } from '../payloads/options.ts';

const values = v.array(v.unknown());
const schema = v.strictObject({
  inputs: v.optional(values),
  callers: v.optional(values),
  events: v.optional(v.record(v.string(), values)),
  firstEvents: v.optional(v.array(v.string())),
  onlyAfter: v.optional(v.record(v.string(), v.string())),
  guards: v.optional(v.array(v.string())),
  assume: v.optional(v.array(v.string())),
  accept: v.optional(v.array(v.string())),
  actors: v.optional(
    v.record(
      v.string(),
      v.strictObject({
        done: v.optional(values),
        fail: v.optional(values),
        relay: v.optional(values),
        next: v.optional(values),
      }),
    ),
  ),
});

/**
 * Loads cases from a path or URL: a JSON file, or an export such as `./login.ts#cases`.
 * @throws SynodError `PAYLOAD_INVALID`, `FILE_UNREADABLE`, `MODULE_NOT_FOUND`, `MODULE_THREW`, `EXPORT_NOT_FOUND`.
 */
export async function loadCases(from: string | URL): Promise<PayloadOptions> {
  const reference = referenceText(from);
  const cases = /\.jsonc?$/i.test(reference)
    ? (await import('@synod/files/internal')).readJson(reference, 'file of cases', 'PAYLOAD_INVALID', checked)
    : await withDomIfNeeded(referenceOf(reference).file, () => loadCompanionExport(reference));
  return cases as PayloadOptions;
}

function checked(value: unknown): unknown {
  const { success, issues, output } = v.safeParse(schema, value);
  if (success) return output;
  throw new SynodError('PAYLOAD_INVALID', `The cases are invalid: ${describeIssues(issues as never)}.`);
}
