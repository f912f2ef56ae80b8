import type { AnyNode, CallExpression, TryStatement } from 'acorn';
import { memoizeWeak } from '../values/memoize.ts';
import { type ScopedFunction, type Sender, type SendScope, scopedFunctionOf, UnreadableSends } from './send-scope.ts';
import { astChildren, propertyKeyName } from './source.ts';

/** When a callback may send one event type. */
export interface SendOrder {
  /** The types that it may have sent earlier. */
  readonly after: Set<string>;
  /** The types of the directly preceding sends in the code. Undefined stands for the start. */
  readonly previous: Set<string | undefined>;
  /** Whether a listener sends it, which can run at any time. */
  isFree: boolean;
  /** The expressions that it sends. */
  readonly events: Set<AnyNode | undefined>;
}

/** The sends that may precede a place in the code. `pending` types may still come from code that runs later. */
interface Flow {
  readonly sent: readonly string[];
  readonly pending: readonly string[];
  readonly last: readonly (string | undefined)[];
}

const UNREACHED: Flow = { sent: [], pending: [], last: [] };
const NO_EXITS = { returned: UNREACHED, thrown: UNREACHED, jumped: UNREACHED };
const MAX_NODES = 50_000;
const ARGUMENT: Sender = {
  kind: 'object',
  fields: new Map<string, Sender>([
    ['sendBack', { kind: 'sendBack' }],
    ['self', { kind: 'actor' }],
    ['system', { kind: 'actor' }],
  ]),
};

const union = <T>(a: readonly T[], b: readonly T[]) => (a === b ? a : [...new Set([...a, ...b])]);
const join = (...flows: readonly Flow[]): Flow =>
  flows.reduce((a, b) => ({
    sent: union(a.sent, b.sent),
    pending: union(a.pending, b.pending),
    last: union(a.last, b.last),
  }));

/** Stands for the last send before the callback returns. Timers and the handlers of promises run after that. */
const RETURNED = 'synod.returned';
const deferred = (flow: Flow): Flow => ({ ...flow, last: flow.last.map((each) => each ?? RETURNED) });

/** Reads the event types that a callback and its helpers pass to `sendBack`. Empty unless every use of `sendBack` is understood. */
export const sendOrdersOf = memoizeWeak((logic: object): ReadonlyMap<string, SendOrder> => {
  const callback = scopedFunctionOf(Object(logic).config);
  const reader = new SendReader();
  try {
    if (!callback) return reader.orders;
    const { last } = reader.enter(callback, [ARGUMENT], { ...UNREACHED, last: [undefined] });
    for (const { previous } of reader.orders.values()) {
      if (!previous.has(RETURNED)) continue;
      for (const each of callback.node.async ? [undefined] : last) previous.add(each);
      previous.delete(RETURNED);
    }
    return reader.orders;
  } catch (error) {
    if (error instanceof UnreadableSends) return new Map();
    throw error;
  }
});

function literalFieldOf(object: AnyNode | undefined, name: string): unknown {
  const last = (object?.type === 'ObjectExpression' ? object.properties : []).findLast(
    (each) => each.type !== 'Property' || each.computed || propertyKeyName(each.key) === name,
  );
  return last?.type === 'Property' && !last.computed && last.value.type === 'Literal' ? last.value.value : undefined;
}

function literalTypeOf(event: AnyNode | undefined): string {
  const type = literalFieldOf(event, 'type');
  if (type === undefined) throw new UnreadableSends();
  return String(type);
}

const promiseMethodOf = (node: AnyNode): string | undefined =>
  node.type === 'CallExpression' && node.callee.type === 'MemberExpression' && !node.callee.computed
    ? propertyKeyName(node.callee.property)?.match(/^(then|catch|finally)$/)?.[0]
    : undefined;

/** Recognises `addEventListener(type, listener, { once: true })`. */
const listensOnce = ({ callee, arguments: args }: CallExpression): boolean =>
  Object(callee.type === 'MemberExpression' ? callee.property : callee).name === 'addEventListener' &&
  literalFieldOf(args[2], 'once') === true;

/** Follows all paths through a callback. Its methods take the flow before a piece of code, and return the flow after it. */
class SendReader {
  readonly orders = new Map<string, SendOrder>();
  readonly #sends: string[] = [];
  readonly #entered = new Set<AnyNode>();
  #exits = { ...NO_EXITS };
  #nodes = 0;

  enter({ node, scope }: ScopedFunction, args: readonly Sender[], flow: Flow): Flow {
    if (this.#entered.has(node) || node.generator) throw new UnreadableSends();
    if (args.some(Boolean) && node.params.at(-1)?.type === 'RestElement') throw new UnreadableSends();
    const inner = scope.inside(node);
    for (const [index, param] of node.params.entries()) inner.bind(param, args[index]);
    const outer = this.#exits;
    this.#exits = { ...NO_EXITS };
    this.#entered.add(node);
    const start = node.params.reduce((now, param) => this.#defaults(param, inner, now), flow);
    const end = join(this.#read(node.body, inner, start), this.#exits.returned);
    this.#entered.delete(node);
    this.#exits = { ...outer, thrown: join(outer.thrown, this.#exits.thrown) };
    return end;
  }

  #defaults(node: AnyNode, scope: SendScope, flow: Flow): Flow {
    const code = node.type === 'AssignmentPattern' ? node.right : Object(node).computed && Object(node).key;
    return astChildren(node).reduce(
      (now, each) => (each === code ? join(now, this.#read(each, scope, now)) : this.#defaults(each, scope, now)),
      flow,
    );
  }

  #exit(how: keyof typeof NO_EXITS, flow: Flow): Flow {
    this.#exits[how] = join(this.#exits[how], flow);
    return UNREACHED;
  }

  #mayThrow(flow: Flow): Flow {
    this.#exit('thrown', flow);
    return flow;
  }

  #all(nodes: readonly AnyNode[], scope: SendScope, flow: Flow): Flow {
    return nodes.reduce((now, each) => this.#read(each, scope, now), flow);
  }

  #read(node: AnyNode | null | undefined, scope: SendScope, flow: Flow): Flow {
    if (!node) return flow;
    if (++this.#nodes > MAX_NODES) throw new UnreadableSends();
    const children = astChildren(node);
    switch (node.type) {
      case 'FunctionDeclaration':
        return flow;
      case 'BlockStatement':
        return this.#all(children, scope.inside(node), flow);
      case 'ExpressionStatement':
        return this.#follow(node.expression, scope, flow);
      case 'VariableDeclaration':
        return node.declarations.reduce((now, { id, init }) => {
          const isBound = init && node.kind === 'const' && (id.type !== 'Identifier' || scope.senderOf(id));
          return this.#defaults(id, scope, isBound ? this.#follow(init, scope, now) : this.#read(init, scope, now));
        }, flow);
      case 'IfStatement':
      case 'ConditionalExpression': {
        const tested = this.#read(node.test, scope, flow);
        return join(this.#read(node.consequent, scope, tested), this.#read(node.alternate, scope, tested));
      }
      // These may skip an operand.
      case 'LogicalExpression':
      case 'AssignmentExpression':
      case 'ChainExpression':
        return join(flow, this.#expression(node, scope, flow));
      case 'ReturnStatement':
      case 'ThrowStatement':
        return this.#exit(node.type === 'ThrowStatement' ? 'thrown' : 'returned', this.#all(children, scope, flow));
      case 'BreakStatement':
      case 'ContinueStatement':
        return this.#exit('jumped', flow);
      case 'TryStatement':
        return this.#try(node, scope, flow);
      case 'SwitchCase':
        if (children.some(({ type }) => type.endsWith('Declaration'))) throw new UnreadableSends();
        return this.#all(children, scope, flow);
      case 'ClassBody':
        throw new UnreadableSends();
    }
    if (!node.type.endsWith('Statement')) return this.#expression(node, scope, flow);
    // Two rounds of a loop show every pair of sends.
    const inner = scope.inside(node);
    return (/For|While/.test(node.type) ? [...children, ...children] : children).reduce(
      (now, each) => join(now, this.#read(each, inner, now), this.#exits.jumped),
      flow,
    );
  }

  #try({ block, handler, finalizer }: TryStatement, scope: SendScope, flow: Flow): Flow {
    const tried = this.#read(block, scope, flow);
    const end = handler ? join(tried, this.#all(astChildren(handler), scope, this.#exits.thrown)) : tried;
    if (!finalizer) return end;
    for (const [how, exit] of Object.entries(this.#exits))
      this.#exit(how as keyof typeof NO_EXITS, this.#read(finalizer, scope, exit));
    return this.#read(finalizer, scope, end);
  }

  /** Reads an expression whose value goes to unknown code. */
  #expression(node: AnyNode, scope: SendScope, flow: Flow): Flow {
    const sender = scope.senderOf(node);
    if (sender?.kind === 'function') {
      const from = this.#sends.length;
      this.enter(sender, [], flow);
      for (const type of this.#sends.slice(from)) this.#orderOf(type).isFree = true;
      return flow;
    }
    if (sender || ['arguments', 'eval'].includes(Object(node).name)) throw new UnreadableSends();
    if (node.type === 'CallExpression') return this.#call(node, scope, flow);
    if (node.type === 'AwaitExpression' && node.argument.type === 'CallExpression')
      return this.#mayThrow(this.#call(node.argument, scope, flow, true));
    const { computed, object, value } = Object(node);
    if (computed === false && object && scope.senderOf(object)?.kind === 'object') return flow;
    return this.#mayThrow(this.#all(computed === false ? [object ?? value] : astChildren(node), scope, flow));
  }

  /** Reads an expression whose value the caller keeps track of. */
  #follow(node: AnyNode, scope: SendScope, flow: Flow): Flow {
    if (!scope.senderOf(node)) return this.#read(node, scope, flow);
    const fields = node.type === 'ObjectExpression' ? node.properties : [];
    return fields.reduce((now, each) => this.#follow(Object(each).value, scope, now), flow);
  }

  #call(node: CallExpression, scope: SendScope, flow: Flow, isAwaited = false): Flow {
    const { callee, arguments: args } = node;
    const local = scope.senderOf(callee);
    const senders = args.map((each) => scope.senderOf(each));
    const [first, second] = senders;
    if (local?.kind === 'sendBack') return this.#send(args[0], this.#all(args, scope, flow));
    if (promiseMethodOf(node))
      return isAwaited ? this.#chain(node, scope, flow) : this.#later(flow, () => this.#chain(node, scope, flow));
    if (first?.kind === 'function' && scope.isScheduler(callee))
      return this.#later(flow, () => this.enter(first, [], deferred(this.#all(args.slice(1), scope, flow))));
    if (second?.kind === 'function' && listensOnce(node)) {
      const added = this.#all([callee, ...args.toSpliced(1, 1)], scope, flow);
      return this.#later(added, () => this.enter(second, [], added));
    }
    const passesOn = senders.some((each) => each && each.kind !== 'function');
    const helper = local ?? (passesOn ? scopedFunctionOf(scope.outerValueOf(callee)) : undefined);
    if (helper?.kind !== 'function' || args.some(({ type }) => type === 'SpreadElement'))
      return this.#mayThrow(this.#all([callee, ...args], scope, flow));
    const start = args.reduce((now, each) => this.#follow(each, scope, now), flow);
    const enter = () => this.enter(helper, senders, start);
    return helper.node.async && !isAwaited ? this.#later(start, enter) : enter();
  }

  /** Reads a promise with its handlers. A rejection counts as thrown. */
  #chain(node: AnyNode, scope: SendScope, flow: Flow): Flow {
    if (node.type !== 'CallExpression') return this.#mayThrow(this.#read(node, scope, flow));
    const method = promiseMethodOf(node);
    if (!method) return this.#mayThrow(this.#call(node, scope, flow, true));
    const resolved = this.#chain(Object(node.callee).object, scope, flow);
    const { thrown } = this.#exits;
    const ends = node.arguments.map((each, index) => {
      const start = method === 'finally' ? join(resolved, thrown) : method === 'catch' || index > 0 ? thrown : resolved;
      const handler = scope.senderOf(each);
      if (handler?.kind === 'function') return this.enter(handler, [], deferred(start));
      const from = this.#sends.length;
      this.#read(each, scope, this.#mayThrow(start));
      if (this.#sends.length > from) throw new UnreadableSends();
      return start;
    });
    const end = join(...ends, method === 'catch' || ends.length === 0 ? resolved : UNREACHED);
    return method === 'finally' ? this.#mayThrow(end) : end;
  }

  /** Reads code that runs once, before or after the code that follows it. */
  #later(flow: Flow, read: () => void): Flow {
    const from = this.#sends.length;
    read();
    const types = this.#sends.slice(from);
    return this.#mayThrow(join(flow, { sent: types, pending: types, last: [] }));
  }

  #send(event: AnyNode | undefined, { sent, pending, last }: Flow): Flow {
    const type = literalTypeOf(event);
    const { after, previous, events } = this.#orderOf(type);
    events.add(event);
    for (const each of sent) after.add(each);
    for (const each of last) previous.add(each);
    for (const each of pending) this.#orderOf(each).after.add(type);
    this.#sends.push(type);
    return { sent: union(sent, [type]), pending, last: [type] };
  }

  #orderOf(type: string): SendOrder {
    const order = this.orders.get(type) ?? { after: new Set(), previous: new Set(), isFree: false, events: new Set() };
    this.orders.set(type, order);
    return order;
  }
}
