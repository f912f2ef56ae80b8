import { areThereSecrets } from '@synod/protocol/internal/secrets';
import type { ArrivedMessage, MailboxEntry } from '../mailbox.ts';
import { ProtocolCell } from './protocol-cell.ts';

/** Runs the snapshot protocol. Markers bypass the mailbox; otherwise other actors could handle later messages first. */
export class RecorderCell extends ProtocolCell {
  /** The recorder has no secrets itself, but stores the messages of actors that may. */
  override get secrets(): readonly string[] | undefined {
    return areThereSecrets() ? [] : undefined;
  }

  override post(entry: MailboxEntry): ArrivedMessage | undefined {
    if (this.phase !== 'running') return super.post(entry);
    this.take(entry);
    return undefined;
  }
}
