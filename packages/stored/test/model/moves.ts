import { type Model, nextStep } from './step.ts';
import { type Call, PROCESSES, type ProcessId, type Row, type Run, type Step, type Task, type World } from './world.ts';

// The model of `src/call.ts`, and of its surroundings. A move is all that happens between two waits of a process.

interface Acting extends Model {
  readonly world: World;
  readonly id: ProcessId;
  /** Null only for the moves that begin a call. */
  readonly call: Call;
}

interface Kind {
  /** A fault may occur, up to the scenario's number. Any other move must occur if it stays possible. */
  readonly isFault?: true;
  isPossible(world: World, call: Call | null, id: ProcessId): boolean;
  apply(acting: Acting): void;
}

export const hasTurn = ({ line }: World, id: ProcessId): boolean => line.indexOf(id) <= 0;

const isAnyoneBusy = ({ processes }: World) => PROCESSES.some((id) => processes[id].call);
const waits = ({ row, now }: World) => (row?.wakeAt ?? now) > now;
const endsClaim = ({ row, seen }: World) =>
  seen.claims.some(({ run }) => run.invocation === row?.run?.invocation && run.dueAt === row.wakeAt);

const isLoading = (world: World, call: Call | null, id: ProcessId) =>
  !!call && call.tasks.length > 0 && !call.saving && hasTurn(world, id);

function advanceClock({ world }: Acting): void {
  world.now = world.row?.wakeAt as number;
  world.seen.claims = world.seen.claims.filter(({ run }) => run.dueAt > world.now);
}

const PROCESS_MOVES = {
  /** The app makes its next call, which loads the row. */
  request: {
    isPossible: ({ processes, row }, call, id) => {
      const [next] = processes[id].requests;
      return !call && !!next && (!!row || next.kind === 'create');
    },
    apply: (acting) => begin(acting, acting.world.processes[acting.id].requests.shift() as Task),
  },
  wake: {
    isPossible: ({ row, now }, call) => !call && (row?.wakeAt ?? Infinity) <= now,
    apply: (acting) => begin(acting, { kind: 'wake' }),
  },
  load: { isPossible: isLoading, apply: load },
  /** The database writes the row, or `save` returns false. */
  write: { isPossible: (_, call) => call?.saving?.isWritten === false, apply: write },
  /** `save` returns true. */
  confirm: {
    isPossible: (_, call) => call?.saving?.isWritten === true,
    apply: (acting) => endStep(acting, acting.call.saving?.step as Step),
  },
  /** `save` returns false, although it has written the row. */
  deny: { isFault: true, isPossible: (_, call) => call?.saving?.isWritten === true, apply: leaveUnconfirmed },
  /** `save` throws, before or after the write. */
  throw: { isFault: true, isPossible: (_, call) => !!call?.saving, apply: failSave },
  /** The oldest running promise of the process ends. */
  resolve: { isPossible: (_, call) => !!call?.running.length, apply: (acting) => settle(acting, true) },
  reject: { isFault: true, isPossible: (_, call) => !!call?.running.length, apply: (acting) => settle(acting, false) },
  crash: {
    isFault: true,
    isPossible: (world, call) => !!call && !world.isOneProcess,
    apply: (acting) => {
      if (acting.call.amendment) acting.world.seen.skipped = null;
      endCall(acting, 'failed');
    },
  },
} satisfies Record<string, Kind>;

const CLOCK_MOVES = {
  /** The time of `wakeAt` comes. */
  tick: { isPossible: (world) => waits(world) && !(endsClaim(world) && isAnyoneBusy(world)), apply: advanceClock },
  /** A process is so slow that a claim ends. */
  stall: {
    isFault: true,
    isPossible: (world) => waits(world) && endsClaim(world) && isAnyoneBusy(world),
    apply: (acting) => {
      if (PROCESSES.some((id) => acting.world.processes[id].call?.amendment)) acting.world.seen.skipped = null;
      advanceClock(acting);
    },
  },
} satisfies Record<string, Kind>;

export interface Move extends Kind {
  readonly name: string;
  readonly kind: keyof typeof PROCESS_MOVES | keyof typeof CLOCK_MOVES;
  /** The moves of the clock ignore it. */
  readonly id: ProcessId;
}

export const MOVES = [
  ...PROCESSES.flatMap((id) =>
    Object.entries(PROCESS_MOVES).map(([kind, move]) => ({ ...move, kind, id, name: `${id}-${kind}` })),
  ),
  ...Object.entries(CLOCK_MOVES).map(([kind, move]) => ({ ...move, kind, id: 'a', name: kind })),
] as readonly Move[];

export const canMove = (world: World, move: Move): boolean =>
  (!move.isFault || world.faults > 0) && move.isPossible(world, world.processes[move.id].call, move.id);

export function afterMove(model: Model, before: World, { id, isFault, apply }: Move): World {
  // Unlike `structuredClone`, JSON leaves no object in two places.
  const world: World = JSON.parse(JSON.stringify(before));
  if (isFault) world.faults--;
  apply({ ...model, world, id, call: world.processes[id].call as Call });
  for (const list of [world.seen.acknowledged, world.seen.actions, world.seen.calls]) list.sort();
  return world;
}

const otherCall = ({ world, id }: Acting) => world.processes[id === 'a' ? 'b' : 'a'].call;

function begin(acting: Acting, request: Task): void {
  const { world, id } = acting;
  const isBehind = world.isOneProcess && otherCall(acting)?.answer === 'open';
  const call: Call = {
    tasks: [],
    saving: null,
    unconfirmed: null,
    stored: [],
    wakeAt: null,
    running: [],
    request,
    answer: 'open',
    isBehind,
  };
  world.processes[id].call = call;
  addTask({ ...acting, call }, request);
  if (hasTurn(world, id)) load({ ...acting, call });
}

function addTask({ world, call, id, rules }: Acting, task: Task): void {
  call.tasks.push(task);
  if (world.isOneProcess && rules.waitsForTurn(task) && !world.line.includes(id)) world.line.push(id);
}

function load(acting: Acting): void {
  const { world, call, rules } = acting;
  const { row, now } = world;
  const { unconfirmed, amendment } = call;
  const task = call.tasks[0] as Task;
  call.unconfirmed = null;
  if (unconfirmed && rules.isOwnWrite(unconfirmed, world.row)) {
    const isOfTask = unconfirmed.step.isOfTask && JSON.stringify(unconfirmed.task) === JSON.stringify(task);
    return endStep(acting, { ...unconfirmed.step, isOfTask });
  }
  const step = nextStep(acting, row, task, now, !!unconfirmed, amendment);
  world.seen.actions.push(...rules.actionsBeforeSave(step));
  if (step.row) call.saving = { step, isWritten: false };
  else endStep(acting, step);
}

function leaveUnconfirmed({ call }: Acting): void {
  call.unconfirmed = call.saving && { ...call.saving, task: call.tasks[0] as Task };
  call.saving = null;
}

function failSave(acting: Acting): void {
  const { call, rules } = acting;
  const task = call.tasks[0] as Task;
  const outcome = call.amendment ? 'repeat' : rules.afterFailedSave(task);
  leaveUnconfirmed(acting);
  if (outcome === 'repeat') return;
  if (outcome === 'later') {
    leaveTask(acting);
    return addTask(acting, task);
  }
  call.unconfirmed &&= { ...call.unconfirmed, task: null };
  endTask(acting, outcome);
}

function write(acting: Acting): void {
  const { world, call, id, rules } = acting;
  const { seen } = world;
  const saving = call.saving as NonNullable<Call['saving']>;
  const { name, claim, isOfTask, amends, wasTimerDue } = saving.step;
  const row = saving.step.row as Row;
  if (!rules.maySave(world.row, row)) {
    seen.hasOwnConflict ||= world.isOneProcess;
    return leaveUnconfirmed(acting);
  }
  world.row = { ...row, revision: (world.row?.revision ?? 0) + 1 };
  saving.isWritten = true;
  const [task] = call.tasks;
  const ended = amends ? call.amendment : isOfTask && task?.kind === 'result' ? task.claim : undefined;
  if (task?.kind === 'retry') seen.skipped = null;
  seen.claims = seen.claims.filter(({ run }) => run.invocation !== ended?.invocation || run.calls !== ended.calls);
  if (claim && claim.dueAt > world.now) seen.claims.push({ by: id, run: claim });
  seen.hasOvertakenTimer ||= wasTimerDue && name !== 'timer';
  seen.hasOvertakenCall ||= call.isBehind;
}

function endStep(acting: Acting, { name, claim, row, isOfTask, amends }: Step): void {
  const { call } = acting;
  call.saving = null;
  if (amends) call.amendment = undefined;
  if (name || claim) call.stored.push({ name, claim });
  call.wakeAt = row?.wakeAt ?? null;
  runEffects(acting);
  if (isOfTask) endTask(acting, 'done');
}

/** A further step stores the failure. If the claim has already ended, another process may come first. */
function failAction(acting: Acting, claim: Run): void {
  const { world, call, rules } = acting;
  call.hasFailedAction = true;
  if (world.now < claim.dueAt) world.seen.skipped = claim.invocation;
  if (!rules.storesFailure()) return;
  call.amendment = claim;
  addTask(acting, { kind: 'wake' });
}

function runEffects(acting: Acting): void {
  const { world, call, id, rules } = acting;
  const { seen, now } = world;
  for (const { name, claim } of call.stored) {
    if (name) seen.actions.push(name);
    const hasFailed = name === 'again' && !!acting.scenario.hasFailingAction;
    if (hasFailed) failAction(acting, claim as Run);
    if (!claim || !rules.mayCall(claim, now) || (hasFailed && !rules.callsAfterFailure())) continue;
    seen.hasCalledSkipped ||= seen.skipped === claim.invocation;
    call.running.push(claim);
    seen.calls.push(claim.invocation);
    seen.hasCalledDuringClaim ||= seen.claims.some(({ by, run }) => by !== id && run.invocation === claim.invocation);
  }
  call.stored = rules.storedAfterEffects(call);
}

function leaveTask(acting: Acting): void {
  const { world, call, id, rules } = acting;
  call.tasks.shift();
  if ((call.wakeAt ?? Infinity) <= world.now) addTask(acting, { kind: 'wake' });
  call.wakeAt = null;
  if (!rules.keepsTurn(call)) world.line = world.line.filter((each) => each !== id);
}

function endTask(acting: Acting, answer: Call['answer']): void {
  const { world, call } = acting;
  const [task] = call.tasks;
  world.seen.hasDroppedResult ||=
    task?.kind === 'result' && task.isSuccess && task.claim.invocation === world.row?.run?.invocation;
  leaveTask(acting);
  if (call.answer === 'open') {
    call.answer = call.hasFailedAction ? acting.rules.answerAfterFailure() : answer;
    Object.assign(otherCall(acting) ?? {}, { isBehind: false });
  }
  if (call.tasks.length + call.running.length === 0) endCall(acting, call.answer);
}

function settle(acting: Acting, isSuccess: boolean): void {
  addTask(acting, { kind: 'result', claim: acting.call.running.shift() as Run, isSuccess });
}

/** After a failure, the app repeats the calls that are safe to repeat. */
function endCall({ world, id, call: { request } }: Acting, answer: Call['answer']): void {
  const process = world.processes[id];
  process.call = null;
  if (answer === 'done' && request.kind === 'event') world.seen.acknowledged.push(request.name);
  if (answer === 'failed' && (request.kind === 'create' || request.kind === 'retry' || 'key' in request))
    process.requests.unshift(request);
}
