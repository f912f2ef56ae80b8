import { check } from '@synod/checker';
import { type AttackPlan, attackConfiguration, messengersFor } from '@synod/machines/internal/two-generals';
import { specification } from '@synod/machines/two-generals';
import { assert, nodeOf, type TraceRecord, upTo } from '@synod/protocol';
import type { Output } from '@synod/terminal/output';
import { createProgressBar } from '@synod/terminal/progress';

export interface GeneralsOptions {
  readonly messengers: number;
}

/** The result for one bound on messages. */
export interface BoundResult {
  readonly messengers: number;
  /** The shortest run in which one general attacks alone, under the rule that each waits for all of his messengers. */
  readonly run: readonly { readonly from: string; readonly to: string; readonly captured: boolean }[];
  readonly attacksAlone: string;
  /**
   * The number of attack rules "A needs a messengers, B needs b". `failingRules` counts those that let a general
   * attack alone.
   */
  readonly rules: number;
  readonly failingRules: number;
}

export interface GeneralsReport {
  readonly bounds: readonly BoundResult[];
}

export function measureGenerals({ messengers }: GeneralsOptions, output: Output): GeneralsReport {
  const progress = createProgressBar(output, messengers, 'bounds');
  const bounds = upTo(messengers).map((bound) => {
    progress.update(bound - 1, `${bound} messengers`);
    return boundOf(bound);
  });
  progress.stop();
  return { bounds };
}

function boundOf(messengers: number): BoundResult {
  const records = loneAttack({ messengers });
  const attack = records?.find((record) => record.type === 'transition' && record.state === 'attacking');
  assert(records !== undefined && attack !== undefined, `nobody attacks alone with ${messengers} messengers`);
  const lost = records.filter((record) => record.type === 'drop').map(({ id }) => id);
  const run = records
    .filter((record) => record.type === 'send')
    .map(({ id, from, to }) => ({ from: nodeOf(from), to: nodeOf(to), captured: lost.includes(id) }));
  // B needs at least one messenger, because he does not know of the attack before.
  const rules = [0, ...upTo(messengersFor(true, messengers))].flatMap((A) =>
    upTo(messengersFor(false, messengers)).map((B) => ({ A, B })),
  );
  const failing = rules.filter((needs) => loneAttack({ messengers, needs }));
  return { messengers, run, attacksAlone: attack.node, rules: rules.length, failingRules: failing.length };
}

/** The checker's shortest run in which one capture makes a general attack alone. */
const loneAttack = (plan: AttackPlan): readonly TraceRecord[] | undefined =>
  check(attackConfiguration(plan, 1), specification.roles).properties.find(({ name }) => name === 'Agreement')?.trace
    ?.trace;
