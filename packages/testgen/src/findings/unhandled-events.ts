import { readFileSync } from 'node:fs';
import {
  fitsDescriptor,
  functionsIn,
  invocationsOf,
  logicKindOf,
  machineAndDescendants,
  unlessThrown,
} from '@synod/statechart/internal';
import type { AnyStateMachine, AnyStateNode } from 'xstate';
import type { App } from '../app/model/app.ts';
import { findingName } from '../app/model/finding-names.ts';
import type { AppFinding } from '../app/model/result.ts';
import { isWithin } from '../app/model/waiting-states.ts';
import { findingOf } from '../app/report/findings.ts';
import { typesComparedIn } from '../code/event-types.ts';
import { actorCodeOf, allActionsOf, stateNodesOf } from '../code/machine-parts.ts';
import type { SourceLine } from '../load/chart-source.ts';
import { schemasOf } from '../payloads/options.ts';
import { eventTypesOf, sentEventTypesOf } from '../payloads/sent-events.ts';
import { sendOrdersOf } from '../summary/send-order.ts';
import { distinctByValue } from '../values/identity.ts';
import { eventDescriptorsOf, eventlessReadersOf } from '../world/unhandled.ts';

/** Warns once of each event that nothing handles. `module` is searched for the line of a schema. */
export function unhandledEventsOf(app: App, module?: string): readonly AppFinding[] {
  const sent = app.machines.flatMap((machine) => [...unhandledSendsOf(app, machine)]);
  return distinctByValue([...unhandledDeclarationsOf(app, module), ...sent], ({ name }) => name);
}

/** Finds the events that an invoked callback sends, and that no state handles in which that callback can run. */
function* unhandledSendsOf(app: App, machine: AnyStateMachine): Generator<AppFinding> {
  if (eventlessReadersOf(machine).length > 0) return;
  const states = stateNodesOf(machine.root);
  const invoked = invocationsOf(machine).filter(({ logic }) => logic && logicKindOf(logic as never) === 'callback');
  for (const logic of new Set(invoked.map((each) => each.logic as object))) {
    const invocations = invoked.filter((each) => each.logic === logic);
    const owners = states.filter(({ invoke }) =>
      invoke.some(({ id, src }) => invocations.some((each) => each.id === id && each.src === src)),
    );
    const handled = states
      .filter((state) => owners.some((owner) => canBeActiveTogether(state, owner)))
      .flatMap(({ transitions }) => [...transitions.keys()]);
    for (const type of sendOrdersOf(logic).keys()) {
      if (handled.some((each) => fitsDescriptor(type, each))) continue;
      const name = findingName('unhandled', type);
      app.findingPlaces.set(name, { logic });
      const message = `A callback sends ${type}, but no state handles it while that callback runs. Handle it there, or ignore it with an empty transition.`;
      yield findingOf('warning', 'unhandled', name, message);
    }
  }
}

function canBeActiveTogether(one: AnyStateNode, other: AnyStateNode): boolean {
  let common = one;
  while (common.parent && !isWithin(other, common)) common = common.parent;
  return common === one || common === other || common.type === 'parallel';
}

/** Finds the declared events that no state of an app handles, and that are not meant for another receiver. */
function unhandledDeclarationsOf(app: App, module?: string): readonly AppFinding[] {
  const { machine, options } = app;
  const { types } = options.cases ?? {};
  const declared = new Set([...(types?.events.keys() ?? []), ...Object.keys(schemasOf(machine).events ?? {})]);
  if (declared.size === 0) return [];
  const used = [
    ...app.rootsAndSpawned.flatMap(machineAndDescendants).flatMap(typesUsedBy),
    ...sentEventTypesOf(machine).up,
  ];
  // A declared type can be a wildcard too.
  const isUsed = (type: string) => used.some((each) => fitsDescriptor(type, each) || fitsDescriptor(each, type));
  return [...declared]
    .filter((type) => !type.startsWith('xstate.') && !isUsed(type))
    .map((type) => {
      const name = findingName('unhandled', type);
      const line = types?.eventLines?.get(type) ?? (module && lineOfKey(module, type));
      if (line) app.findingPlaces.set(name, line);
      return findingOf('warning', 'unhandled', name, `No state handles the declared event ${type}.`);
    });
}

/** Lists the events that a machine handles, emits or sends to other actors, and those that its actors test for. */
function typesUsedBy(machine: AnyStateMachine): readonly string[] {
  const { self, up, down, remote } = sentEventTypesOf(machine);
  const emitted = allActionsOf(machine).flatMap((action) => {
    const { type, event, collect } = Object(action);
    if (type === 'xstate.emit') return eventTypesOf(event);
    return eventTypesOf(collect).filter((each) => !self.includes(each) && !up.includes(each));
  });
  // XState tries eventless transitions after every event.
  const eventless = stateNodesOf(machine.root).flatMap(({ always = [] }) => always);
  const tests = [
    ...eventless.flatMap((each) => functionsIn(machine, each)).map(({ fn }) => fn),
    ...actorCodeOf(machine),
  ];
  return [...eventDescriptorsOf(machine), ...emitted, ...down, ...remote, ...tests.flatMap(typesComparedIn)];
}

/** Returns the first line of a module that has a property with the name of a schema. */
function lineOfKey(file: string, key: string): SourceLine | undefined {
  const lines = unlessThrown(() => readFileSync(file, 'utf8').split('\n')) ?? [];
  const forms = [` ${key}:`, `'${key}':`, `"${key}":`];
  const index = lines.findIndex((line) => forms.some((form) => line.includes(form)));
  return index < 0 ? undefined : { file, line: index + 1 };
}
