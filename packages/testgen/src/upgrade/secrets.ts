import { SECRET_PLACEHOLDER } from '@synod/protocol/internal/secrets';
import {
  activeStates,
  contextFactoryOf,
  fitsDescriptor,
  functionsIn,
  functionsOn,
  isMachine,
  type MachineFunction,
} from '@synod/statechart/internal';
import type { AnyNode } from 'acorn';
import type { AnyStateMachine, AnyStateNode } from 'xstate';
import { astChildren, type Callable, isFunctionNode, parseFunction, propertyKeyName } from '../code/source.ts';
import { withHelpers } from '../summary/used.ts';
import { asRecord } from '../values/as-record.ts';
import { mapTexts } from '../values/map-fields.ts';
import { memoizeWeak } from '../values/memoize.ts';
import type { RepeatedStep } from './repeat.ts';
import type { Release } from './restore.ts';

export const isRedacted = (value: unknown): boolean => typeof value === 'string' && value.includes(SECRET_PLACEHOLDER);

/** Returns the names of the fields with redacted values. */
export function redactedNamesIn(value: unknown): ReadonlySet<string> {
  const names = new Set<string>();
  mapTexts(value, (text, name) => {
    if (isRedacted(text)) names.add(name);
    return text;
  });
  return names;
}

/** Gives each redacted value its own text, by which its copies can be recognised. */
export function withNumberedSecrets<T>(value: T): T {
  let count = 0;
  return mapTexts(value, (text) => text.replaceAll(SECRET_PLACEHOLDER, () => `Hidden-${++count}-value`));
}

export const withoutNumberedSecrets = <T>(value: T): T =>
  mapTexts(value, (text) => text.replaceAll(/Hidden-\d+-value/g, SECRET_PLACEHOLDER));

/** Whether code that may have run in a step does more with one of these fields than copy it, or test that it is set. */
export function examinesFields({ migrate = {} }: Release, step: RepeatedStep, fields: ReadonlySet<string>): boolean {
  const conversions = Object.values(migrate).flatMap(({ context, input, events = {} }) => [
    context,
    input,
    ...Object.values(events),
  ]);
  const functions = [...conversions.map((fn) => ({ fn })), ...functionsOfStep(step)];
  const uses = functions.flatMap(({ fn, params, field }: Partial<Record<keyof MachineFunction, unknown>>) => [
    ...(typeof fn === 'function' ? fieldUsesOf(fn as Callable) : []).map((use) =>
      use.to === RESULT ? { ...use, to: String(field ?? RESULT) } : use,
    ),
    ...(typeof params === 'function' ? fieldUsesOf(params as Callable) : []).map((use) =>
      use.to === RESULT ? { ...use, to: EXAMINED } : use,
    ),
  ]);
  const names = new Set(fields);
  for (const name of names) for (const use of uses) if (use.name === name) names.add(use.to);
  return names.has(EXAMINED);
}

function functionsOfStep({ seen, snapshotsBefore }: RepeatedStep): readonly MachineFunction[] {
  const snapshots = [...snapshotsBefore, ...seen.flatMap((each) => ('snapshot' in each ? each.snapshot : []))];
  const nodes = [...new Set(snapshots.flatMap((each) => activeStates(each)))];
  const types = new Set(seen.flatMap((each) => ('event' in each ? each.event.type : [])));
  const born = seen.map((each) => each.type === '@xstate.actor' && asRecord(each.actorRef).logic).filter(isMachine);
  const all = born.flatMap(functionsAtStart);
  for (const { machine, transitions, always = [] } of nodes) {
    all.push(...always.flatMap((each) => functionsIn(machine, each)));
    for (const type of types)
      if ([...transitions.keys()].some((each) => fitsDescriptor(type, each))) all.push(...functionsOn(machine, type));
  }
  const enqueued = all.flatMap(({ action, fn }) => (action === 'xstate.enqueueActions' ? String(fn) : [])).join();
  for (const machine of new Set(nodes.map((each) => each.machine))) {
    const named = (kind: 'actions' | 'guards') =>
      Object.keys(machine.implementations[kind]).filter((name) => enqueued.includes(name));
    for (const guard of [undefined, ...named('guards')])
      all.push(...functionsIn(machine, { guard, actions: named('actions') }));
  }
  // The results of the others are not compared.
  return all.filter(({ role, action }) =>
    action
      ? action !== 'xstate.log' && action !== 'xstate.emit'
      : role === 'guard' || role === 'output' || (role === 'input' && born.length > 0),
  );
}

const functionsAtStart = memoizeWeak((machine: AnyStateMachine): readonly MachineFunction[] => {
  const fn = contextFactoryOf(machine);
  const all: MachineFunction[] = fn ? [{ role: 'assign', action: 'xstate.assign', fn }] : [];
  const nodes = new Set<AnyStateNode>([machine.root]);
  for (const node of nodes) {
    const transitions = [...(node.type === 'compound' ? [node.initial] : []), ...(node.always ?? [])];
    all.push(...[{ actions: node.entry }, ...transitions].flatMap((each) => functionsIn(machine, each)));
    const regions = node.type === 'parallel' ? Object.values(node.states) : [];
    for (const next of [...regions, ...transitions.flatMap(({ target = [] }) => target)]) nodes.add(next);
  }
  return all;
});

/** The destinations of a value, besides fields and variables. */
const EXAMINED = '#examined';
const RESULT = '#result';
const TESTED = '#tested';

/** Lists where a function and its helpers put each field or variable that they read. */
const fieldUsesOf = memoizeWeak((root: Callable) => {
  const uses: { readonly name: string; readonly to: string }[] = [];
  const visit = (node: AnyNode, to: string): void => {
    if (node.type === 'Identifier' || (node.type === 'Literal' && typeof node.value === 'string'))
      uses.push({ name: propertyKeyName(node) ?? '', to });
    else for (const [part, next] of partsOf(node, to)) if (part) visit(part, next);
  };
  for (const fn of withHelpers(root)) {
    const syntax = parseFunction(fn);
    for (const each of syntax?.params ?? []) visit(each, TESTED);
    if (syntax) visit(syntax.body, fn === root ? RESULT : EXAMINED);
  }
  return uses;
});

const isEmptyConstant = (node: AnyNode): boolean =>
  node.type === 'Literal'
    ? (node.value ?? '') === ''
    : asRecord(node).operator === 'void' || asRecord(node).name === 'undefined';

const variableOf = (pattern: AnyNode): string => (pattern.type === 'Identifier' ? pattern.name : EXAMINED);

/** Returns the parts of a node, each with the destination of its value. */
function partsOf(node: AnyNode, to: string): readonly (readonly [AnyNode | null | undefined, string])[] {
  const all = (next: (part: AnyNode) => string) => astChildren(node).map((part) => [part, next(part)] as const);
  switch (node.type) {
    case 'MemberExpression':
      return all((part) => (part === node.property && (!node.computed || part.type === 'Literal') ? to : EXAMINED));
    case 'Property':
      return node.computed ? all(() => EXAMINED) : [[node.value, propertyKeyName(node.key) ?? EXAMINED]];
    case 'ObjectPattern':
      return node.properties.flatMap((each) =>
        each.type === 'Property' ? [[each.key, variableOf(each.value)] as const, [each.value, TESTED] as const] : [],
      );
    case 'VariableDeclarator':
      return all((part) => (part === node.id ? TESTED : variableOf(node.id)));
    case 'UnaryExpression':
      return all(() => (node.operator === '!' ? TESTED : EXAMINED));
    case 'BinaryExpression':
      return all(() => (/^[!=]=/.test(node.operator) && astChildren(node).some(isEmptyConstant) ? TESTED : EXAMINED));
    case 'CallExpression':
      return all(() => (propertyKeyName(node.callee) === 'Boolean' ? TESTED : EXAMINED));
    case 'IfStatement':
    case 'ConditionalExpression':
      return all((part) => (part === node.test ? TESTED : to));
  }
  if (isFunctionNode(node)) return all((part) => (part === node.body ? to : TESTED));
  return all(() =>
    /^((Block|Return)Statement|(Chain|Logical|Array)Expression|TemplateLiteral)$/.test(node.type) ? to : EXAMINED,
  );
}
