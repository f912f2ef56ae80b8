import type { Chart } from '@synod/protocol';
import { useEffect, useRef, useState } from 'preact/hooks';
import { type ChartPlan, type ChartVariant, type FittedChart, firstThatFits } from '../../../src/model/chart/fit.ts';
import type { ElementSize } from '../../ui/element-size.ts';
import { cachedChartLayout, chartKey } from './layouts.ts';

/** The first variant of `plan` that fits `bounds` at the scale `least`. The previous one stays until it is laid out. */
export function useFittedChart(
  chart: Chart,
  plan: ChartPlan,
  bounds: ElementSize,
  least: number,
  hasFigures = false,
): (FittedChart & { readonly isOutdated: boolean }) | undefined {
  const [fitted, setFitted] = useState<FittedChart & { readonly wish: string }>();
  const wish = JSON.stringify(plan);
  const queue = useRef<Promise<unknown>>(Promise.resolve());
  useEffect(() => {
    let isCurrent = true;
    const draw = (variant: ChartVariant) => cachedChartLayout(chart, variant, bounds, hasFigures);
    // An actor can step faster than its chart is laid out. One layout runs at a time, and outdated ones are skipped.
    const fit = async () => {
      if (!isCurrent) return;
      const next = await firstThatFits(chart, plan, { bounds, least, draw });
      setFitted({ ...next, wish });
    };
    queue.current = queue.current.then(fit).catch(reportError);
    return () => {
      isCurrent = false;
    };
  }, [chartKey(chart), wish, bounds, least]);
  return fitted && { ...fitted, isOutdated: fitted.wish !== wish };
}
