import type { PureActorState } from '@synod/statechart/internal';
import type { LazySubjectState } from '../../world/world.ts';
import type { App } from '../model/app.ts';
import type { AppMember } from '../model/member.ts';
import type { AppState } from '../model/state.ts';

/** An active actor in one state. */
export interface ActorInState {
  readonly app: App;
  readonly state: AppState;
  readonly member: AppMember;
  readonly world: LazySubjectState;
  readonly actor: PureActorState;
}
