/** @module-tag slow */

import { describe, expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { drawChart, svgOf } from '../src/chart/index.ts';
import { layoutDefects } from '../src/model/chart/defects.ts';
import type { Drawing, TextRow } from '../src/model/chart/drawing.ts';

const draw = (states: object, rest: object = {}) =>
  drawChart(createMachine({ id: 'm', initial: Object.keys(states)[0] ?? '', states: { ...states }, ...rest }), {
    detail: 'overview',
    ratio: 1.55,
  });

const textsOf = (rows: readonly TextRow[] = []) => rows.map(({ spans }) => spans.map(({ text }) => text).join(' '));
const notesOf = ({ boxes }: Drawing, id: string) => textsOf(boxes.find((box) => box.id === id)?.rows);
const arrowsOf = ({ edges }: Drawing) =>
  edges
    .filter(({ kind }) => kind === 'transition')
    .map(({ from, to, label, isGuarded }) => [from, ...(isGuarded ? ['◇'] : []), ...textsOf(label?.rows), to].join(' '))
    .map((text) => text.replaceAll('m.', ''));

const numbered = (length: number, name: string) => Array.from({ length }, (_, at) => `${name}${at}`);

describe('guards', () => {
  it('are named on arrows and in notes, and the remaining branch reads as such', async () => {
    const KEY = [{ guard: 'isOne', target: 'b' }, { guard: 'isTwo', target: 'c' }, 'd'];
    const on = { KEY: { guard: 'isAbuse', target: '.d' } };
    const drawing = await draw({ a: { on: { KEY } }, b: {}, c: {}, d: {} }, { on });
    expect(arrowsOf(drawing)).toEqual(['a ◇ KEY [isOne] b', 'a ◇ KEY [isTwo] c', 'a KEY [else] d']);
    expect(notesOf(drawing, 'm')).toEqual(['KEY [isAbuse] → d']);
  });

  it('leave a mark on an arrow that has other events too', async () => {
    const drawing = await draw({ a: { on: { GO: { guard: 'isReady', target: 'b' }, FORCE: 'b' } }, b: {} });
    expect(arrowsOf(drawing)).toEqual(['a ◇ GO or FORCE b']);
  });

  it('are marked if the remaining branch stays in the state', async () => {
    const drawing = await draw({ a: { on: { GO: [{ guard: 'isReady', target: 'b' }, { actions: 'warn' }] } }, b: {} });
    expect(arrowsOf(drawing)).toEqual(['a ◇ GO [isReady] b']);
  });
});

it('a long questionnaire names the way on once, names each way back, and marks each guard', async () => {
  const topics = numbered(14, 'question-about-topic-');
  const states = topics.flatMap((topic, at) => {
    const next = topics[at + 1] ?? 'result';
    const details = `details-${at}`;
    const refusal = `refusal-${at}`;
    return [
      [topic, { on: { NEXT: [{ guard: 'saidYes', target: details }, next] } }],
      [details, { on: { NEXT: [{ guard: 'isExcluded', target: refusal }, next], BACK: topic } }],
      [refusal, { on: { BACK: details } }],
    ];
  });
  const drawing = await draw({ ...Object.fromEntries(states), result: { type: 'final' } });
  expect(drawing.boxes).toHaveLength(44);
  expect(notesOf(drawing, 'm')).toEqual(['Arrows that name no event: NEXT']);
  expect(notesOf(drawing, 'm.refusal-3')).toEqual(['BACK ↩']);
  expect(notesOf(drawing, 'm.question-about-topic-3').join()).toMatch(/^NEXT \[else\] → question-about-topic-4$/);
  const guarded = drawing.edges.filter(({ isGuarded }) => isGuarded).map(({ to }) => to);
  expect(guarded.sort()).toEqual([...numbered(14, 'm.details-'), ...numbered(14, 'm.refusal-')].sort());
});

describe('siblings with the same sources and targets', () => {
  const jobs = numbered(8, 'job');
  const hub = (on: object, wayOut: (job: string) => object = () => ({ DONE: 'idle' })) =>
    draw({ idle: { on }, ...Object.fromEntries(jobs.map((job) => [job, { on: wayOut(job) }])) });
  const starts = Object.fromEntries(jobs.map((job) => [job.toUpperCase(), job]));

  it('share a frame and its arrows, and each stays a state that can be active', async () => {
    const drawing = await hub(starts);
    expect(arrowsOf(drawing)).toEqual(['idle 8 transitions job0', 'job0 DONE idle']);
    expect(drawing.groups).toHaveLength(1);
    expect(layoutDefects(drawing)).toEqual([]);
    expect(notesOf(drawing, 'm.job5')).toEqual(['← JOB5']);
    const svg = svgOf(drawing, { theme: 'light', css: '', active: ['m.job5'] });
    expect(svg.match(/(?<=class="state [^"]*active"[^>]*data-state=")[^"]+/g)).toEqual(['m.job5']);
  });

  it('each show the guard that chooses them', async () => {
    const drawing = await hub({ KEY: jobs.map((job, at) => (at < 7 ? { guard: `is${at}`, target: job } : job)) });
    expect(jobs.flatMap((job) => notesOf(drawing, `m.${job}`))).toEqual([
      ...numbered(7, 'is').map((guard) => `[${guard}]`),
      '[else]',
    ]);
  });

  it('do not claim an event or a guard that only some of them have', async () => {
    const wayOut = (job: string) => (job === 'job2' ? { STOP: { guard: 'isSafe', target: 'idle' } } : { DONE: 'idle' });
    expect(arrowsOf(await hub(starts, wayOut))).toContain('job0 ◇ DONE or STOP (varies by state) idle');
  });

  it('leave out a state with a further target', async () => {
    const drawing = await hub(starts, (job) => ({ DONE: 'idle', ...(job === 'job2' && { SKIP: 'job3' }) }));
    const members = drawing.boxes.filter(({ isMember }) => isMember).map(({ key }) => key);
    expect(members).toEqual(['job0', 'job1', 'job4', 'job5', 'job6', 'job7']);
  });
});
