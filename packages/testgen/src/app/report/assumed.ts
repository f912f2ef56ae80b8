import { machineAndDescendants } from '@synod/statechart/internal';
import { actionTitle } from '../../summary/actions.ts';
import { actorTitle } from '../../targets/titles.ts';
import { noteStandIns } from '../guesses/stand-ins.ts';
import type { App } from '../model/app.ts';
import { activeActorsOf } from '../model/member.ts';
import { counted } from '../search/describe.ts';
import { DEFAULT_RUN_LENGTH } from '../search/random-runs.ts';
import { allChoices } from '../steps/choices.ts';
import { runningFunctionsOf } from '../steps/effects.ts';
import { inventedPayloadOf, titleOfActor } from '../steps/step-payload.ts';
import { missingNamesOf } from './chart-defects.ts';

export const SKIPPED = {
  actions: 'Custom actions that were not run',
  actors: 'Actors that were not run',
};

/** Records the assumptions that only a finished search shows. */
export function noteAssumptions(app: App): void {
  noteEvents(app);
  noteValues(app);
  noteCode(app);
  noteStandIns(app, app.assumptions);
  noteBounds(app);
  noteMissingImplementations(app);
}

function noteEvents({ members, assumptions }: App): void {
  const all = [...members.values()].map(({ outside }) => outside);
  const offered = all.flatMap((each) => each.offered).sort();
  if (offered.length === 0) assumptions.add('events', 'Outside events: none.');
  for (const type of offered) assumptions.add('events', 'Outside events', type);
  for (const type of all.flatMap(({ withheld }) => [...withheld]).sort())
    if (!offered.includes(type)) assumptions.add('events', 'Not sent from outside', type);
  for (const { payloads } of members.values())
    for (const [type, call] of Object.entries(payloads.options?.onlyAfter ?? {}))
      if (call) assumptions.add('events', 'Events that arrive only after a call has begun', `${type} after ${call}`);
}

function noteValues(app: App): void {
  const { members, assumptions, main, inputs, coverage } = app;
  for (const { text, decision } of coverage.missingOutcomes)
    assumptions.add('values', 'No sample makes', text, decision);
  const addSampled = (name: string) => assumptions.add('values', 'Only samples were tried for', name);
  if (!main.payloads.options?.inputs && inputs.get(main)?.some((each) => each !== undefined)) addSampled('the input');
  for (const state of coverage.landmarks)
    for (const step of app.offRecord(() => allChoices(app, state))) {
      const invented = inventedPayloadOf(app, state, step);
      if (invented && !invented.slot.isEvent) addSampled('the results and errors of actors');
      else if (invented && Object.keys(invented.value as object).length > 1) addSampled(invented.type);
    }
  for (const { callers, payloads } of members.values()) {
    const { inputs, events, actors } = payloads.options ?? {};
    const given = Object.entries(actors ?? {}).flatMap(([name, lists]) => (Object.keys(lists).length > 0 ? name : []));
    for (const name of [...Object.keys({ ...(inputs && { 'the input': inputs }), ...events }), ...given])
      assumptions.add('values', 'Given cases stand for all values of', actorTitle(name));
    for (const name of payloads.slots.namesWithSamplesLeftOut())
      assumptions.add('values', 'Untyped fields are taken to have a type that their code can use, in', name);
    for (const sender of payloads.senders?.known ?? []) assumptions.add('values', 'Senders of outside events', sender);
    if (!callers) continue;
    const who = callers.isGiven ? counted(callers.known.length, 'given caller') : 'callers inferred from the code';
    assumptions.add('values', `Callers: each outside event comes from ${who}, and without a caller.`);
  }
}

function noteCode(app: App): void {
  const { coverage, assumptions } = app;
  const skipped = [...app.members.values()].flatMap(({ actionsSkipped }) => [...actionsSkipped.values()]);
  const missing = app.machines.flatMap((machine) => missingNamesOf(app, machine, 'action'));
  for (const name of [...coverage.skippedActions].sort()) {
    const actions = skipped.filter((action) => actionTitle(action.name) === name);
    if (actions.length === 0 && missing.includes(name)) continue;
    for (const action of actions.length > 0 ? actions : [undefined])
      assumptions.add('code', SKIPPED.actions, name, action);
  }
  for (const { worlds } of coverage.landmarks)
    for (const actor of [...worlds.values()].flatMap(activeActorsOf))
      if (actor.kind !== 'machine' && actor.kind !== 'transition')
        assumptions.add('code', SKIPPED.actors, titleOfActor(actor), actor.ref);
  if (runningFunctionsOf(app).length > 0) assumptions.add('code', 'Guards and assign really ran, many times.');
}

function noteBounds({ options, limits, coverage, assumptions, relevance, time }: App): void {
  const { waits } = time;
  const { maxEvents, maxDepth = DEFAULT_RUN_LENGTH, draws } = options;
  const add = (text: string) => assumptions.add('bounds', text);
  if (maxEvents !== undefined) add(`A run has at most ${counted(maxEvents, 'event')} from outside or from callbacks.`);
  if (options.seeds) add(`A run has at most ${counted(maxDepth, 'step')}.`);
  if (options.deploy) {
    const faults = `${counted(limits.crashes, 'crash', 'crashes')} and ${counted(limits.drops, 'dropped message')}`;
    add(`Faults: at most ${faults}; messages ${options.reorder ? 'may change' : 'keep'} their order.`);
  }
  if (waits) add(`Pauses for code that reads the clock: ${waits.map((ms) => `${ms} ms`).join(', ') || 'none'}.`);
  if (draws) add(`Random numbers: ${counted(draws, 'sequence')} for each step that draws.`);
  if (options.lateMs) add(`Timers fire up to ${options.lateMs} ms late.`);
  else if (coverage.hasTimers) add('Timers fire on time; "lateMs" lets them be late.');
  for (const part of relevance.leftOut)
    assumptions.add('bounds', 'Context that decides nothing, and was left out', part);
}

function noteMissingImplementations(app: App): void {
  for (const machine of new Set(app.roots.flatMap(machineAndDescendants)))
    for (const kind of ['action', 'actor', 'guard'] as const) {
      const missing = missingNamesOf(app, machine, kind);
      const text = `The check assumes that the app provides these ${kind}s later: ${missing.join(', ')}.`;
      if (missing.length > 0) app.assumptions.add('code', text);
    }
}
