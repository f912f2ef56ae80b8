import { callerOf, type EntityUndelivered, sendToEntity } from '@synod/entities';
import { asAssign } from '@synod/protocol';
import {
  type AnyStateMachine,
  assign,
  createMachine,
  enqueueActions,
  forwardTo,
  fromCallback,
  fromPromise,
  setup,
} from 'xstate';

/** The content of an event. The entity appends `note` to its journal, and does what the other fields ask for. */
export interface Task {
  /** Unique in a run. */
  readonly note: string;
  /** Where the step throws: always in `assign`, or the first time in a custom action. */
  readonly throws?: 'assign' | 'action' | undefined;
  readonly timer?: { readonly ms: number; readonly task: Task };
  readonly job?: Job;
  /** With `creates`, a missing receiver is created. */
  readonly messages?: readonly { readonly to: string; readonly task: Task; readonly creates?: boolean }[];
  /** A message that its receiver does not take: it has no transition for it, or forwards it to a child without one. */
  readonly letter?: { readonly to: string; readonly type: 'UNKNOWN' | 'FORWARD' };
  /** The kind of action that pushes the note onto `marks`, in place. A custom action must fail its step. */
  readonly marks?: 'assign' | 'action';
  readonly emits?: boolean;
  readonly listens?: boolean;
  readonly finishes?: boolean;
  /** The size of the event. The context grows by as much, and shrinks with the next steps. */
  readonly bytes?: number;
}

/** The input of a promise. When the promise has settled, the entity appends `note`. */
export interface Job {
  readonly note: string;
  readonly ms: number;
  readonly rejects?: boolean;
}

export interface JournalInput {
  readonly id: string;
  /** Differs for each creation of an entity. */
  readonly life: string;
  /** Whether the entity has a timer of a year, which version 2 shortens to a second. */
  readonly sleeps?: boolean;
}

export interface Journal extends JournalInput {
  readonly notes: readonly string[];
  readonly marks: string[];
  readonly version: number;
  readonly jobs: readonly Job[];
  readonly padding: string;
  /** One object in two places, if the plan has shared references. */
  readonly pair: readonly object[];
  readonly error?: unknown;
}

/** The app's own functions, which the machine calls. */
export interface JournalHooks {
  readonly sharesReferences: boolean;
  readonly hasChild: boolean;
  kindOf(id: string): string;
  step(context: Journal, task: Task): void;
  action(id: string, task: Task): void;
  promise(id: string, job: Job): Promise<void>;
  /** `note` belongs to the step that started the callback. */
  callback(id: string, note: string): void;
}

const YEAR_MS = 31_536_000_000;

/** A machine ignores the events of later versions. */
export const eventOf = (task: Task, version: number) => ({
  type: `TASK_${version}`,
  task,
  padding: 'x'.repeat(task.bytes ?? 0),
});

type TaskEvent = ReturnType<typeof eventOf>;

/** The note that a sender appends when its message with `note` has been rejected. */
export const bounceOf = (note: string): string => `bounced ${note}`;

/** The caller of the request with `note`. */
export const callerFor = (note: string): string => `user of ${note}`;

export const MIGRATIONS = {
  1: { context: (old: Journal) => ({ ...old, version: old.version + 1 }), delays: { [YEAR_MS]: 1_000 } },
};

export function journalMachine(version: number, hooks: JournalHooks): AnyStateMachine {
  const appended = (context: Journal, task: Task) => {
    hooks.step(context, task);
    return [...context.notes, task.note];
  };
  return setup({
    types: {} as { context: Journal; input: JournalInput; emitted: { type: 'noted'; note: string } },
    actors: {
      child: createMachine({}),
      job: fromPromise<void, { id: string; job: Job }>(({ input }) => hooks.promise(input.id, input.job)),
      listener: fromCallback<TaskEvent, [string, string]>(({ input }) => hooks.callback(...input)),
    },
    guards: { isStranger: ({ event }) => callerOf(event) !== callerFor(event.note) },
    actions: {
      perform: enqueueActions(({ context, event, enqueue }) => {
        const { task, padding } = event as TaskEvent;
        enqueue.assign({
          notes: appended(context, task),
          jobs: task.job ? [...context.jobs, task.job] : context.jobs,
          padding: padding || context.padding.slice(0, context.padding.length / 2),
        });
        if (task.emits) enqueue.emit({ type: 'noted', note: task.note });
        if (task.throws === 'action') enqueue(() => hooks.action(context.id, task));
        const mark = (args: { context: Journal }) => void args.context.marks.push(task.note);
        if (task.marks) enqueue(task.marks === 'assign' ? (asAssign(mark) as never) : mark);
        if (task.letter) {
          const { to, type } = task.letter;
          enqueue(sendToEntity(hooks.kindOf(to), to, { type, note: task.note }) as never);
        }
        if (task.timer) enqueue.raise(eventOf(task.timer.task, version), { delay: task.timer.ms });
        for (const { to, task: next, creates } of task.messages ?? [])
          enqueue(
            sendToEntity(
              hooks.kindOf(to),
              to,
              eventOf(next, version),
              creates ? { input: { id: to, life: to } } : {},
            ) as never,
          );
        if (task.listens) enqueue.raise({ type: 'LISTEN' });
        if (task.finishes) enqueue.raise({ type: 'FINISH' });
      }),
      endJob: assign(({ context, event }) => ({
        notes: appended(context, context.jobs[0] as Job),
        jobs: context.jobs.slice(1),
        error: event.error,
      })),
      bounce: enqueueActions(({ context, event, enqueue }) => {
        const { note, throws } = (event as EntityUndelivered<TaskEvent>).event.task;
        const task = { note: bounceOf(note) };
        enqueue.assign({ notes: appended(context, task) });
        if (throws) enqueue(() => hooks.action(context.id, task));
      }),
    },
  }).createMachine({
    id: 'journal',
    context: ({ input }) => ({
      ...input,
      version,
      notes: [],
      marks: [],
      jobs: [],
      padding: '',
      pair: hooks.sharesReferences ? Array(2).fill({ id: input.id }) : [],
    }),
    invoke: hooks.hasChild ? [{ id: 'child', src: 'child' }] : [],
    on: {
      FORWARD: { actions: forwardTo('child') },
      TASK_1: { actions: 'perform' },
      ...(version > 1 && { TASK_2: { actions: 'perform' } }),
      'entity.undelivered': { actions: 'bounce' },
      FORBIDDEN: { guard: 'isStranger', target: '.finished' },
      FINISH: '.finished',
    },
    initial: 'idle',
    states: {
      idle: {
        always: [
          { guard: ({ context }) => context.jobs.length > 0, target: 'working' },
          { guard: ({ context }) => context.sleeps === true, target: 'asleep' },
        ],
        on: { LISTEN: 'listening' },
      },
      working: {
        invoke: {
          src: 'job',
          input: ({ context }) => ({ id: context.id, job: context.jobs[0] as Job }),
          onDone: { target: 'idle', actions: 'endJob' },
          onError: { target: 'idle', actions: 'endJob' },
        },
      },
      listening: {
        invoke: { src: 'listener', input: ({ context }) => [context.id, context.notes.at(-1) as string] },
        always: { guard: ({ context }) => context.jobs.length > 0 || context.notes.length % 8 === 0, target: 'idle' },
      },
      asleep: { after: { [version > 1 ? 1_000 : YEAR_MS]: 'awake' } },
      awake: {},
      finished: { type: 'final' },
    },
  });
}
