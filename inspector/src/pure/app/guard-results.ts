import type { TraceRecord } from '@synod/protocol';
import type { TracedGuard } from '@synod/protocol/internal';
import * as v from 'valibot';

const guardSchema = v.object({
  transition: v.string(),
  condition: v.string(),
  outcome: v.boolean(),
  reads: v.optional(v.array(v.object({ path: v.array(v.string()) }))),
  code: v.optional(v.string()),
});

/** The well-formed guard results in a record. */
export function guardsOf(record: TraceRecord): readonly TracedGuard[] {
  const guards: unknown = 'guards' in record ? record.guards : undefined;
  return Array.isArray(guards) ? guards.filter((guard): guard is TracedGuard => v.is(guardSchema, guard)) : [];
}
