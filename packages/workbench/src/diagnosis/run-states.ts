import type { Address, ClusterConfiguration, NodeView } from '@synod/protocol';
import { viewOf } from '@synod/protocol/internal/define';
import { redactValue, SecretPolicy } from '@synod/protocol/internal/secrets';
import type { Roles } from '@synod/protocol/internal/verify';
import type { ActorChange } from '@synod/trace/internal';

/** A start, step or crash, with the actor as properties see it before and after. */
export interface ViewChange extends ActorChange {
  readonly previous: ViewChange | undefined;
  readonly view: NodeView;
}

/** The states of all actors along a run. */
export class RunStates {
  readonly changes: ViewChange[] = [];
  /** The members at the end, in the order of the configuration. */
  readonly views: readonly NodeView[];
  readonly roles: Roles;
  readonly #latest = new Map<Address, ViewChange>();
  readonly #secrets: readonly string[];

  constructor(changes: readonly ActorChange[], { members }: ClusterConfiguration, roles: Roles) {
    this.roles = roles;
    const roleOf = new Map(members.map(({ address, role }) => [address, role]));
    for (const change of changes) {
      const { actor: address, snapshot, up } = change;
      const view = viewOf({ address, role: roleOf.get(address) ?? '' }, snapshot, up);
      const next = { ...change, view, previous: this.#latest.get(address) };
      this.#latest.set(address, next);
      this.changes.push(next);
    }
    this.views = members.flatMap(({ address }) => this.#latest.get(address)?.view ?? []);
    this.#secrets = Object.values(roles).flatMap(({ secrets = [] }) => secrets);
  }

  /** The changes of an actor, the latest first. */
  *historyOf(actor: Address): Generator<ViewChange> {
    for (let change = this.#latest.get(actor); change; change = change.previous) yield change;
  }

  /** An actor as it last ran. Properties see a crashed actor in the state in which it would restart. */
  lastRunning(actor: Address): NodeView | undefined {
    for (const { up, view } of this.historyOf(actor)) if (up) return view;
    return undefined;
  }

  /** Hides the secrets and credentials in a value, or all of it if `field` is secret. */
  redact = <T>(value: T, field = ''): T =>
    Object.values(redactValue({ [field]: value }, SecretPolicy.of().withMarks(this.#secrets)))[0] as T;
}
