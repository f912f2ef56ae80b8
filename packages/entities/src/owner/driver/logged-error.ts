import { redactThrown, SecretPolicy, secretsIn } from '@synod/protocol/internal/secrets';
import { unlessThrown } from '@synod/statechart/internal';
import { Redactor } from '../../history/redact.ts';
import type { RowView } from '../context.ts';

/** Removes the secrets of an entity and of its failed event from an error, which may quote them. */
export function withoutSecrets(error: unknown, { state, host }: RowView, failedEvent: unknown): unknown {
  const policy = SecretPolicy.of(host.context.redact);
  const redactor = new Redactor(host.context.redact);
  if (state.actor) redactor.actor(state.actor);
  unlessThrown(() => secretsIn(failedEvent, policy, redactor.copies));
  return redactThrown(error, policy, redactor.copies);
}
