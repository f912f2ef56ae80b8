import { latestConfiguration } from './configuration.ts';
import type { RaftContext } from './context.ts';
import { lastIndex } from './log.ts';
import type { Entry, Profile } from './messages.ts';

// A majority that returns with older copies of its disks uses terms a second time.
// Raft would take its new entries for those that another server has kept, and their states would differ for good.
// So a profile has marks of a few entries, which the receiver compares with its own.

type Marks = NonNullable<Profile['marks']>;

/** The parts of an entry that are the same on all servers, whichever code they run. */
function summaryOf(entry: Entry): string {
  if (entry.kind === 'command') return `${entry.clientId} ${entry.sequenceNum}`;
  if (entry.kind !== 'configuration') return entry.kind;
  return String(Object.values(entry.voters).reduce((sum, disk) => sum + (disk?.nonce ?? 0), 0));
}

/** The first entry after a snapshot may be a stand-in, so it is left out. */
const entryAt = ({ log }: RaftContext, index: number): Entry | undefined =>
  index > log.start + 1 && index <= lastIndex(log) ? log.at(index - 1) : undefined;

/** Marks the last entry, and the latest configuration, which has a random number from each voter's start. */
export function marksOf(server: RaftContext): { marks?: Marks } {
  const marks = [latestConfiguration(server).index, lastIndex(server.log)].flatMap((index) => {
    const entry = entryAt(server, index);
    return entry ? [{ index, term: entry.term, summary: summaryOf(entry) }] : [];
  });
  return server.settings.identities && marks.length > 0 ? { marks } : {};
}

/**
 * Whether the server has another entry with the index and term of a mark. Log Matching rules that out within one group.
 * Undefined if it finds no such entry, but cannot compare all marks.
 */
export function contradicts(server: RaftContext, marks: Marks = []): boolean | undefined {
  const comparable = marks.filter(({ index, term }) => entryAt(server, index)?.term === term);
  if (comparable.some(({ index, summary }) => summaryOf(entryAt(server, index) as Entry) !== summary)) return true;
  return marks.length > 0 && comparable.length === marks.length ? false : undefined;
}
