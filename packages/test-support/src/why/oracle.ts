// Judges an explanation by the records of its run. It uses no code of the narrator or the diagnosis.
import { isDeepStrictEqual } from 'node:util';
import type { ViolationReport } from '../../../../inspector/src/model/narrator/report-types.ts';
import { isCalled, isIn, type TracedRun } from './traced-run.ts';

/** A claim, and whether it is true. Undefined if the records cannot tell, as for a protocol's own words. */
type Finding = readonly [claim: string, isTrue: boolean | undefined];
type Reason = ViolationReport['reasons'][number];

/** Judges the claims of a report. Each claim begins with its kind and a colon. */
export function* judgeReport(report: ViolationReport, run: TracedRun): Generator<Finding> {
  const { reasons, facts, steps, deciding, waits, summary, end } = report;
  for (const reason of reasons) yield [`${reason.kind}: ${reason.text}`, judgeReason(reason, report, run)];
  for (const fact of facts) yield [`fact: ${fact.who} ${fact.label}: ${fact.value}`, judgeFact(fact, end - 1, run)];
  for (const { index, text, when } of [...steps, ...(deciding ? [deciding] : [])]) {
    yield [`time: ${when} ${text}`, index < end && isTime(when, run.records[index]?.at)];
    for (const [part, isTrue] of judgeStep(index, text, run)) yield [`clause: "${part}" in ${text}`, isTrue];
  }
  const culprit = report.property.kind === 'step' && report.property.message?.match(/after a step of (\S+)\.$/)?.[1];
  for (const { actor, value } of culprit ? facts : [])
    if (value.includes(' → ')) yield [`culprit: ${actor}`, actor === culprit];
  yield* judgeInterruptions(steps, run);
  if (deciding?.other === 'Correct protocol')
    for (const row of deciding.rows) yield [`row: ${row.label}: ${row.actual}`, judgeRow(row, deciding.index, run)];
  const named = (name = '') =>
    run.all('spawn').flatMap(({ actor }) => (isCalled(actor, name) ? run.actor(actor, end - 1) : []));
  for (const { who, on, reason } of waits) {
    const isDown = !named(on).some(({ up }) => up);
    yield [
      `wait: ${who} for ${on}: ${reason}`,
      who !== on && named(who).some(({ up }) => up) && isDown === reason.includes('is down'),
    ];
  }
  for (const [claim, name] of summary.matchAll(/(\S+) (?:is down|would restart)/g))
    yield [`summary: ${claim}`, named(name).some(({ up }) => !up)];
  for (const [claim, name, decision] of summary.matchAll(/(\w+) (?:has |has decided to )?(abort|commit)(?:t?ed|\.)/g)) {
    const actors = named(name);
    const isRecorded = new RegExp(`"${decision}(t?ed)?"(?!:false)`).test(JSON.stringify(actors));
    if (actors.length > 0 && /^Agreement|^Nonblocking|^Unanimity/.test(report.verdict))
      yield [`summary: ${claim}`, isRecorded];
  }
}

/** A model's node may crash within a step. The report must then say which of the step's messages were sent. */
function* judgeInterruptions(steps: ViolationReport['steps'], run: TracedRun): Generator<Finding> {
  for (const { index, when, text } of steps) {
    const step = run.get('transition', index);
    if (!step || !when.startsWith('step') || !run.all('crash').some(({ at }) => at === step.at)) continue;
    const sent = run.all('send').filter(({ at }) => at === step.at);
    const crash = steps.find((each) => each.when === when && each.text.includes('crashed before it could send'));
    const told = [...(crash?.text.matchAll(/(\w+) to ([\w@-]+)/g) ?? [])];
    const isTold = sent.every(
      ({ message, to }, at) => told[at]?.[1] === message.type && isCalled(to, told[at]?.[2] ?? ''),
    );
    yield [`interrupted: ${text} ${crash?.text}`, crash !== undefined && told.length === sent.length && isTold];
  }
}

function isTime(text: string, at = Number.NaN): boolean {
  if (text.startsWith('step')) return text === `step ${at}`;
  const ms = 1000 * text.split(':').reduce((sum, part) => 60 * sum + Number(part), 0);
  return at > ms - 0.01 && at < ms + 100;
}

function judgeReason(claim: Reason, { end, reasons }: ViolationReport, run: TracedRun): boolean | undefined {
  const { index } = claim;
  const stateAt = (actor: string, at: number) => run.actor(actor, at).state;
  switch (claim.kind) {
    case 'violated':
    case 'unreached':
      return index === end - 1;
    case 'halts':
      return run.all('transition', index + 1).length === 0;
    case 'repeats':
      return run
        .all('spawn')
        .every(({ actor }) => isDeepStrictEqual(stateAt(actor, index - 1), stateAt(actor, claim.until)));
    case 'stays': {
      const steps = run.all('transition', reasons.find(({ kind }) => kind === 'repeats')?.index ?? end, end);
      return claim.actors.every((actor) => {
        const last = run.actor(actor, index);
        const visited = [last, ...steps.filter((step) => step.actor === actor)];
        return (
          last.up &&
          new Set(claim.states).size === claim.states.length &&
          visited.every(({ state }) => claim.states.every((name) => isIn(state, name)))
        );
      });
    }
    case 'crashed':
      return index < end && run.get('crash', index)?.node === claim.node;
    case 'failed':
      return run.get('crash', index)?.actor === claim.actor && run.get('crash', index)?.reason === claim.reason;
    case 'split':
    case 'separated':
      return run.get('fault', index)?.fault.kind === 'partition' && run.get('fault', index)?.phase === 'begin';
    case 'operation': {
      const record = run.get('emit', index);
      if (record?.actor !== claim.client) return false;
      const { type, operation, output } = Object(record.event);
      const call = run
        .all('emit', 0, index + 1)
        .findLast(
          ({ actor, event }) => actor === claim.client && 'input' in event && Object(event).operation === operation,
        );
      if (!call || shows(claim.input, [Object(call.event).input]) === false) return false;
      if (claim.output === undefined) return type !== 'operation.returned';
      return type === 'operation.returned' && shows(claim.output, [output]) !== false;
    }
    case 'unheard':
      return run.all('receive', index, claim.until).every(({ id }) => id !== run.get('send', index)?.id);
    case 'trigger':
      return run.all('deliver', index, end).at(-1)?.id === run.get('send', index)?.id;
    case 'step':
      return [...judgeStep(index, claim.text.replace(/ at (step \d+|[\d:.]+)$/, '.'), run)].every(
        ([, isTrue]) => isTrue !== false,
      );
    default:
      return undefined;
  }
}

/** The value at a path such as `log[3].term`, in a list. The list is empty if the context has no such field. */
function lookUp(context: Record<string, unknown>, label: string): unknown[] {
  // A key may end in a dot and a number, as the id `s1.2` does.
  const keys = label.match(/(?:[^.[\]]+ \w+\.\d+)|[^.[\]]+/g) ?? [];
  if (!Object.hasOwn(context, keys[0] ?? '')) return [];
  const child = (parent: unknown, key: string) => {
    const whole = Object(parent);
    if (typeof whole.get === 'function') return whole.get(key) ?? whole.get(Number(key));
    if (Symbol.iterator in whole) return [...whole][Number(key) - (whole.start ?? 0)];
    return whole[key] ?? Object.entries(whole).find(([each]) => isCalled(each, key))?.[1];
  };
  return [keys.reduce(child, context)];
}

/** Whether a text shows a value. Of a nested value, each whole number in the text must occur in it. */
function shows(text: string, value: unknown): boolean | undefined {
  if (text.includes('…') || value === '(secret)') return undefined;
  if (value === null || value === undefined) return text === 'none';
  // Sentences round to two decimals.
  if (typeof value === 'number') return text === `${value}` || Math.abs(Number.parseFloat(text) - value) <= 0.005001;
  if (typeof value !== 'object')
    return isCalled(String(value) || '""', text) || String(value).replace(/@[\w-]+/, '') === text;
  const json = JSON.stringify(value, (_, each) => (each instanceof Map || each instanceof Set ? [...each] : each));
  return text.match(/(?<![\d.])\d+(?![\d.]| more)/g)?.every((digits) => json.includes(digits));
}

/** Whether a text shows an actor's state or field after the record `index`. */
function has(address: string, label: string, text: string, index: number, run: TracedRun): boolean | undefined {
  const { up, state, context } = run.actor(address, index);
  const [isShown] = lookUp(context, label).map((value) => shows(text, value));
  if (label !== 'state' || isShown) return isShown;
  return text === 'down'
    ? !up
    : text.includes('…')
      ? undefined
      : text.split(/ & |, /).every((name) => isIn(state, name));
}

function judgeFact(
  { actor, label, value, record, isAfterRestart }: ViolationReport['facts'][number],
  last: number,
  run: TracedRun,
) {
  if (!actor) return undefined;
  if (isAfterRestart) return !run.actor(actor, last).up && label.endsWith('after a restart');
  const [old = '', now] = value.split(' → ');
  if (record === undefined) return has(actor, label, value, last, run);
  if (!actor.endsWith(`@${run.records[record]?.node}`)) return false;
  if (now !== undefined)
    return has(actor, label, old, record - 1, run) !== false && has(actor, label, now, record, run);
  return has(actor, label, value, record, run) !== false && has(actor, label, value, last, run);
}

/** Judges the side of a comparison that is about this run. */
function judgeRow({ label, actual }: { label: string; actual: string }, index: number, run: TracedRun) {
  const step = run.get('transition', index);
  if (!step) return undefined;
  if (label !== 'sends') return has(step.actor, label, actual, index, run);
  // A crash or a slow disk may hold back the messages of a step.
  const sent = run.sends(index).filter(({ at }) => at === step.at);
  if (actual.includes('…') || actual === 'a secret' || (sent.length === 0 && actual !== 'nothing')) return undefined;
  return sent.every(({ message }) => actual.includes(message.type));
}

function* judgeStep(index: number, text: string, run: TracedRun): Generator<Finding> {
  const step = run.get('transition', index);
  const cause = run.get('receive', index - 1);
  for (const [claim, node] of text.matchAll(/^([\w-]+)(?:, [^,]+,)? crashed/g))
    yield [claim, run.get('crash', index)?.node === node];
  if (!step || !cause) return yield ['a sentence', /^\S+: /.test(text) ? false : undefined];
  yield ['subject', isCalled(step.actor, text.split(' ')[0] ?? '')];
  const isCopy = run.all('receive', 0, index - 1).some(({ id }) => id !== undefined && id === cause.id);
  const isSent = (type: string, name: string) =>
    run.sends(index).some(({ message, to }) => message.type === type && (!name || isCalled(to, name)));
  const clauses: [RegExp, (one: string, other: string) => boolean | undefined][] = [
    [
      /receives (?:a duplicate of )?([A-Z]\w+)(?: \(.*?\))?(?: from ([\w@-]+))?/g,
      (type, from) => cause.event.type === type && (!from || isCalled(cause.from, from)),
    ],
    [/sends ([A-Z]\w+)(?: to ([\w@-]*\d))?/g, isSent],
    [/(?:goes|went) to (\w+(?: · \w+)*)(?=[,.]| and| after)/g, (name) => isIn(step.state, name)],
    [
      /sets? (\w+) to ([\w@-]+(?:\.\d+)?)(?=\.$| and| after)/g,
      (field, value) => has(step.actor, field, value, index, run),
    ],
    [/updates “(\w+)”/g, (field) => field in step.changed],
    [/a duplicate of/g, () => isCopy],
    [/keeps its state/g, () => isDeepStrictEqual(run.actor(step.actor, index - 1), run.actor(step.actor, index))],
  ];
  for (const [pattern, judge] of clauses)
    for (const [claim, one = '', other = ''] of text.matchAll(pattern)) yield [claim, judge(one, other)];
}
