import type { Address } from '@synod/protocol';
import { storeSuccessReply } from '../_shared/store/messages.ts';
import { storedValue } from '../_shared/store/table.ts';
import { act, guard, type ServerContext } from './context.ts';
import { appendAndApply, logEndOf, viewAt } from './log.ts';
import type { PeerMessage } from './messages.ts';

/** The most entries or rows in one message. */
const BATCH = 64;

/** The highest LSN that a backup has acknowledged, or 0 if it has acknowledged no entry of the current view. */
function lsnOf({ positions, view }: ServerContext, backup: Address): number {
  const position = positions[backup];
  return position?.lsnView === view.number ? position.lsn : 0;
}

/** The highest LSN that all backups have acknowledged. */
const replicatedLsn = (server: ServerContext): number =>
  Math.min(server.log.length, ...server.view.backups.map((backup) => lsnOf(server, backup)));

export const isReplicated = (server: ServerContext): boolean => replicatedLsn(server) === server.log.length;

/** The next message for a backup. An update without entries asks for its position. */
function nextFor(server: ServerContext, backup: Address): PeerMessage {
  const {
    log,
    journal,
    view: { number: view, active },
  } = server;
  const { lsn, lsnView, offset } = server.positions[backup] ?? { ...logEndOf(server), offset: 0 };
  if (viewAt(server, lsn) === lsnView)
    return { type: 'Update', view, lsn, lsnView, entries: log.slice(lsn, Math.min(log.length, lsn + BATCH)) };
  // In an active view, only an outdated Ack can name a position outside the log.
  // Before activation the data does not change, so the parts of a state are consistent.
  if (active) return { type: 'Update', view, ...logEndOf(server), entries: [] };
  const start = journal.start + offset;
  const end = Math.min(journal.length, start + BATCH);
  return {
    type: 'State',
    view,
    lsn: log.length,
    offset,
    rows: journal.slice(start, end),
    done: end === journal.length,
  };
}

export const primaryGuards = {
  isActive: guard(({ view }) => view.active),
  areBackupsReady: guard(isReplicated),
  /**
   * Whether the Ack reports a new position. The position can move back only during catch-up, when a crash may lose a
   * partial state transfer.
   */
  hasMoved: guard('Ack', (server, { from, view, lsn, lsnView, offset }) => {
    if (view !== server.view.number || !server.view.backups.includes(from)) return false;
    if (lsnView === view) return lsn > lsnOf(server, from);
    const before = server.positions[from];
    return lsnOf(server, from) === 0 && (before?.lsn !== lsn || before.offset !== offset);
  }),
  isLocalRead: guard('request', ({ mode }, { request }) => mode === 'asynchronous' && request.type === 'Read'),
  hasRoom: guard((server) => server.log.length - replicatedLsn(server) < server.maxLag),
};

/** Sends the held replies whose entries are at or below an LSN. */
export const releaseRepliesUpTo = (limitOf: (server: ServerContext) => number) =>
  act((server) => {
    const limit = limitOf(server);
    const send = server.held.filter(({ lsn }) => lsn <= limit);
    return { change: { held: server.held.slice(send.length) }, send };
  });

export const primaryActions = {
  /** A backup that has the first entry of a view also has the primary's whole earlier log. */
  openView: act((server) => {
    const view = server.view.number;
    return logEndOf(server).lsnView === view ? {} : { change: appendAndApply(server, [{ view }]) };
  }),
  sendMissing: act((server) => ({
    send: server.view.backups
      .filter((backup) => lsnOf(server, backup) < server.log.length)
      .map((to) => ({ to, message: nextFor(server, to) })),
  })),
  notePosition: act('Ack', (server, { from, lsn, lsnView, offset }) => {
    const change = { positions: { ...server.positions, [from]: { lsn, lsnView, offset } } };
    // Only a backup that is catching up needs a reply. For any other, the remaining entries are already in flight.
    const isCatchingUp =
      lsnView !== server.view.number || (lsn < server.log.length && lsn - lsnOf(server, from) >= BATCH);
    return isCatchingUp ? { change, reply: nextFor({ ...server, ...change }, from) } : { change };
  }),
  readLocally: act('request', (server, { client, request }) => ({
    send: { to: client, message: storeSuccessReply(request, storedValue(server, request.key)) },
  })),
  /** A read gets an entry too: by accepting it, the backups confirm that none of them has become primary. */
  execute: act('request', (server, { client, request }) => {
    const { number: view, backups } = server.view;
    const { key } = request;
    const value = request.type === 'Write' ? request.value : storedValue(server, key);
    const entries = [request.type === 'Write' ? { view, row: { key, value } } : { view }];
    const reply = { lsn: server.log.length + 1, to: client, message: storeSuccessReply(request, value) };
    return {
      change: { ...appendAndApply(server, entries, replicatedLsn(server)), held: [...server.held, reply] },
      send: { to: backups, message: { type: 'Update', view, ...logEndOf(server), entries } },
    };
  }),
  release: releaseRepliesUpTo((server) => (server.mode === 'synchronous' ? replicatedLsn(server) : server.log.length)),
};
