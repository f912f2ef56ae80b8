import { rulesFor } from '@synod/protocol';
import { compareClaims } from './claims.ts';
import type { Suspicion, SwimContext } from './context.ts';
import { wasPaused } from './health.ts';
import type { SuspectUpdate, Update } from './messages.ts';
import { suspicionBounds, suspicionTimeout } from './suspicion.ts';

// The guards and actions of the chart in status.ts.

/** An observer's record of the member `node`. */
export interface StatusContext {
  readonly node: string;
  /** The update that the observer has accepted last. */
  readonly known: Update | undefined;
  readonly suspicion: Suspicion | undefined;
  /** The observer's context before this step. */
  readonly observer: SwimContext;
  /** n, including the member. */
  readonly size: number;
}

export type StatusTimeout =
  | { readonly type: 'suspicion.elapsed'; readonly node: string }
  | { readonly type: 'retention.elapsed'; readonly node: string };

export type StatusEvent = { readonly at: number } & (
  | { readonly type: 'Alive' | 'Leave'; readonly update: Update }
  | { readonly type: 'Suspect' | 'Confirm'; readonly update: SuspectUpdate }
  | StatusTimeout
);

/** Asks the observer to disseminate the member's status (§4.1). `by` replaces the accuser of a suspicion. */
export interface SpreadStatus {
  readonly type: 'spread';
  readonly by?: string;
}

export const { types, guard, act } = rulesFor<{
  context: StatusContext;
  event: StatusEvent;
  input: StatusContext;
  message: never;
  emitted: SpreadStatus;
}>();

const ACCUSATIONS = ['Suspect', 'Confirm'] as const;
const UPDATES = ['Alive', ...ACCUSATIONS, 'Leave'] as const;
const SPREAD: SpreadStatus = { type: 'spread' };

const suspicionTimer = (node: string): string => `suspicion/${node}`;
const retentionTimer = (node: string): string => `retention/${node}`;

const boundsOf = ({ observer, size }: StatusContext) => suspicionBounds({ settings: observer.settings, size });

/** Records a suspicion, and sets its timer. */
function suspect(context: StatusContext, since: number, confirmations: readonly string[], at: number) {
  const { node } = context;
  const dueAt = Math.max(at, since + suspicionTimeout(boundsOf(context), confirmations.length));
  return {
    change: { suspicion: { since, dueAt, confirmations } },
    set: { id: suspicionTimer(node), delayMs: dueAt - at, event: { type: 'suspicion.elapsed', node } },
  } as const;
}

export const guards = {
  overrides: guard(UPDATES, ({ known }, { update }) => compareClaims(update, known as Update) > 0),
  isSameIncarnation: guard(ACCUSATIONS, ({ known }, { update }) => update.incarnation === known?.incarnation),
  wasPaused: guard(({ observer, suspicion }, { at }) => wasPaused(observer, suspicion?.dueAt ?? at, at)),
};

export const actions = {
  accept: act(UPDATES, (_, { update }) => ({ change: { known: update } })),
  spread: act(() => ({ emit: SPREAD })),

  startSuspicion: act((context, { at }) => suspect(context, at, context.suspicion?.confirmations ?? [], at)),
  endSuspicion: act(({ node }) => ({ change: { suspicion: undefined }, cancel: suspicionTimer(node) })),
  /** Lifeguard §IV-B: an independent suspicion shortens the timeout, and is disseminated, until there are k. */
  countConfirmation: act(ACCUSATIONS, (context, { update, at }) => {
    const { suspicion } = context;
    const first = context.known as SuspectUpdate;
    const { by } = update;
    // The two updates may differ in their metadata.
    const known = compareClaims(update, first) > 0 ? { ...update, by: first.by } : first;
    const isIndependent = suspicion && by !== first.by && !suspicion.confirmations.includes(by);
    if (!isIndependent || suspicion.confirmations.length >= boundsOf(context).k)
      return known === first ? {} : { change: { known }, emit: SPREAD };
    const { change, set } = suspect(context, suspicion.since, [...suspicion.confirmations, by], at);
    return { change: { known, ...change }, emit: { type: 'spread', by }, set };
  }),

  startRetention: act(({ node, observer }) => ({
    set: {
      id: retentionTimer(node),
      delayMs: observer.settings.retentionMs,
      event: { type: 'retention.elapsed', node },
    },
  })),
  endRetention: act(({ node }) => ({ cancel: retentionTimer(node) })),
};
