import { type EntityReport, openKind, reportEntity } from '@synod/entities/internal/operator';
import { redactValue, SecretPolicy } from '@synod/protocol/internal/secrets';
import { describeState, formatCompact, plainJson, truncateText } from '@synod/protocol/internal/trace';
import { countWithNoun, Output } from '@synod/terminal/output';
import { printQueryWarnings } from './list.ts';
import { type StoreFlags, withStore } from './store.ts';
import { checkRedactFlag, fieldsText, tableText, timeText } from './text.ts';

type ShowFlags = StoreFlags & { readonly last: number; readonly redact?: readonly string[] };
type Step = EntityReport['history'][number];
type Call = NonNullable<Step['calls']>[number];

const valueText = (value: unknown, length: number) =>
  value === undefined ? '' : truncateText(formatCompact(value), length);

/** Converts the app's values to JSON, and leaves the names of states as they are. */
function withPlainValues<T extends object>(source: T, policy: SecretPolicy): T {
  const values = Object.entries(source)
    .filter(
      ([key, value]) => value !== undefined && ['context', 'output', 'event', 'further', 'input', 'by'].includes(key),
    )
    .map(([key, value]) => [key, plainJson(redactValue(value, policy), {}, policy)]);
  return { ...source, ...Object.fromEntries(values) };
}

const errorText = (error: string, cause: string | undefined) => (cause ? `${error} (cause: ${cause})` : error);

/** The stored count joins the failed calls and the failed steps that took the result. */
function promiseText({ src, error, cause, failures = 1, hasResult }: EntityReport['waiting']['promises'][number]) {
  const name = `promise ${src}${hasResult ? ', which has ended and whose result is kept' : ''}`;
  if (!error) return name;
  const count = countWithNoun(failures, 'failure');
  const text = hasResult ? `; ${count} in handling that result or in earlier calls` : `, after ${count}`;
  return `${name}${text}: ${errorText(error, cause)}`;
}

function waitingLines({ timers, promises, messages, unsent }: EntityReport['waiting']): string[] {
  return [
    ...timers.map(({ event, dueAt }) => `timer ${event}, due ${timeText(dueAt)}`),
    ...promises.map(promiseText),
    ...messages.map(({ name, id, type }) => `message ${type} to ${name} ${JSON.stringify(id)}`),
    ...(unsent > messages.length ? [countWithNoun(unsent - messages.length, 'more message')] : []),
  ];
}

function resultText({ outcome, error, cause, value }: Step): string {
  if (error !== undefined) return errorText(truncateText(error, 200), cause && truncateText(cause, 200));
  if (outcome?.taken !== false) return `→ ${describeState(value)}`;
  return outcome.guards.length > 0 ? `refused by ${outcome.guards.join(', ')}` : 'not handled';
}

/** XState's own events repeat their actor's id, and a failed step has its error as its result. */
function eventText({ type, ...payload }: NonNullable<Step['event']>, hasFailed: boolean): string {
  if (!type.startsWith('xstate.')) return `${type} ${fieldsText(payload)}`;
  const name = type.replace(/^xstate\.|\(machine\)\./g, '');
  return `${name} ${valueText(hasFailed ? payload.output : (payload.output ?? payload.error), 60)}`;
}

function callText({ actor, failures, error, cause, abandoned, neverCalled }: Call): string {
  const effect = neverCalled ? '; it was never called' : '; it may have taken effect';
  const facts = [abandoned && 'abandoned', failures && countWithNoun(failures, 'failure')].filter(Boolean);
  return `promise ${actor}: ${facts.join(' after ')}${error ? `: ${errorText(error, cause)}` : ''}${abandoned ? effect : ''}`;
}

/** Each failed or abandoned promise of a step has a row below it. */
function stepRows(step: Step): string[][] {
  const { sequence, at, kind, event, input, by, sender } = step;
  const cause = event ? truncateText(eventText(event, kind === 'failed').trimEnd(), 60) : valueText(input, 60);
  const what = step.erased ? `erased ${step.erased.join(', ')}` : cause;
  const who = sender ? `${sender.name} ${JSON.stringify(sender.id)}` : valueText(by, 40);
  const calls = step.calls?.map((call) => ['', '', '', '', '', callText(call)]) ?? [];
  return [[String(sequence), timeText(at), kind, what, who, resultText(step)], ...calls];
}

function reportText(name: string, report: Omit<EntityReport, 'redact'>): string {
  const { id, status, value, error = '', fields, history, inbox, committed = [] } = report;
  const waiting = status === 'active' ? ['an event'] : [];
  const work = waitingLines(report.waiting);
  const facts = [
    [name, id],
    ['status', status],
    ['error', error],
    ['cause', report.cause ?? ''],
    ['correction', report.refusedCorrection ?? ''],
    ['state', describeState(value)],
    ['entered', timeText(report.enteredAt)],
    ['updated', timeText(report.updatedAt)],
    ['version', String(report.version)],
    ['fields', fieldsText(fields)],
    ['context', valueText(report.context, 2_000)],
    ['output', valueText(report.output, 2_000)],
    ...(work.length > 0 ? work : waiting).map((line, at) => [at === 0 ? 'waits for' : '', line]),
    ...committed.map((path) => ['committed', `the SQL of ${path}; the machine has yet to take its result`]),
    ['inbox', inbox ? `${inbox.hasMore ? 'over ' : ''}${countWithNoun(inbox.count, 'message')} from SQL` : ''],
  ];
  const steps = tableText([['#', 'TIME', 'KIND', 'EVENT', 'BY', 'RESULT'], ...history.flatMap(stepRows)]);
  return `${tableText(facts.filter(([, text]) => text))}\n\n${history.length > 0 ? steps : 'It has no history; the option historyMs records one.'}`;
}

export async function runShow(name: string, id: string, flags: ShowFlags): Promise<void> {
  const output = new Output(flags.json === true);
  checkRedactFlag(flags);
  const { redact, ...stored } = await withStore(flags, 'getSnapshot() and history', (access) =>
    openKind(access, name, (kind) => printQueryWarnings(kind, flags).then(() => reportEntity(kind, id, flags))),
  );
  const history = stored.history.map((step) => withPlainValues(step, SecretPolicy.of(redact)));
  const report = { ...withPlainValues(stored, SecretPolicy.of(redact)), history };
  output.result(reportText(name, report), { kind: name, ...report });
  if (history.length === flags.last && history[0]?.kind !== 'created')
    output.remark('Raise --last for earlier records.');
}
