import { sqlFunctionOf, systemActorKindOf } from '@synod/statechart/internal';
import { tryReadProperty } from './term.ts';

/** Returns what the app has passed to `fromPromise`, `fromSql`, `fromCallback` or the like. Not for `fromAsk`. */
export const codeOfLogic = (logic: unknown): unknown =>
  systemActorKindOf(logic) ? undefined : (sqlFunctionOf(logic) ?? tryReadProperty(logic, 'config'));
