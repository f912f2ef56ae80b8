import { SynodError } from '@synod/protocol';
import { describeIssues } from '@synod/protocol/internal/host';
import { loadExport } from '@synod/testgen/internal';
import * as v from 'valibot';

const values = v.array(v.unknown());
const schema = v.strictObject({
  inputs: v.optional(values),
  callers: v.optional(values),
  events: v.optional(v.record(v.string(), values)),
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
 * Loads the cases that `--cases` names, from a JSON file or a module.
 * @throws SynodError `PAYLOAD_INVALID`, `FILE_UNREADABLE`, and what `loadExport` throws.
 */
export const loadCases = async (reference: string): Promise<unknown> =>
  /\.jsonc?$/i.test(reference)
    ? (await import('@synod/files/internal')).readJson(reference, 'file of cases', 'PAYLOAD_INVALID', checked)
    : loadExport(reference);

function checked(value: unknown): unknown {
  const { success, issues, output } = v.safeParse(schema, value);
  if (success) return output;
  throw new SynodError('PAYLOAD_INVALID', `The cases are invalid: ${describeIssues(issues as never)}.`);
}
