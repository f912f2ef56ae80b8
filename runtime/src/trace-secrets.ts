import { type Address, actorOf, nodeOf } from '@synod/protocol';
import { areThereSecrets } from '@synod/protocol/internal/secrets';
import { redactRecord, type TraceEvent } from '@synod/protocol/internal/trace';

type SecretsByActor = ReadonlyMap<string, { readonly secrets: readonly string[] | undefined }>;

/** Creates the function that removes the secrets of a node's actors from its trace records. */
export function createSecretRedactor(node: string, cells: SecretsByActor): (event: TraceEvent) => TraceEvent {
  const secretsOf = (actor: string) =>
    nodeOf(actor as Address) === node ? cells.get(actorOf(actor as Address))?.secrets : undefined;
  return (event) => {
    // A part of a system's snapshot holds the contexts of its actors as bytes.
    const isPart = event.type === 'send' && event.message.type === 'SnapshotPart';
    if (isPart && areThereSecrets()) return redactRecord(event, () => ['bytes']);
    return redactRecord(event, secretsOf);
  };
}
