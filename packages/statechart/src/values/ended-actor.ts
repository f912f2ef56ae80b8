import { ActorStandIn } from '../actors/stand-ins.ts';

/** A placeholder for an actor that had ended when a reference to it was stored. It ignores events. */
export class EndedActor extends ActorStandIn {
  readonly _parent: unknown;
  readonly _snapshot: object;

  constructor(id: string, status: string, parent: unknown) {
    super(id);
    this._parent = parent;
    this._snapshot = { status, output: undefined, error: undefined };
  }

  override getSnapshot(): object {
    return this._snapshot;
  }

  _stop(): void {}
}
