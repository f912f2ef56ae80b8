import type { Chart } from '@synod/protocol';
import { type ActorLike, describeLogic } from '@synod/protocol/internal/observer';
import type { LabelOptions } from '../model/code/guard-labels.ts';
import { labelledChartOf } from '../model/code/labels.ts';
import { policyOf, type RecordingOptions, untracked } from './options.ts';

/** The latest chart of each machine, with the options that made it. An app may start many actors of one machine. */
const latest = new WeakMap<object, LabelOptions & { readonly chart: Chart }>();

/** Replaces an actor's chart with one that has labels. */
export function describeChart(actor: ActorLike, options: RecordingOptions): { readonly chart?: Chart } {
  const { machine } = describeLogic(actor);
  if (!machine || options.guards === false) return {};
  const policy = policyOf(options);
  const hidesValues = typeof options.redact === 'function' || options.serialize !== undefined;
  const known = latest.get(machine);
  if (known?.policy === policy && known.hidesValues === hidesValues) return { chart: known.chart };
  const chart = untracked(options, () => labelledChartOf(machine, { policy, hidesValues }));
  latest.set(machine, { policy, hidesValues, chart });
  return { chart };
}
