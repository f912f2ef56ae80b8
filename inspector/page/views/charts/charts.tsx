import { useEffect, useRef } from 'preact/hooks';
import { nodeNames, recording, selectedNode } from '../../state/store.ts';
import { Overview } from '../overview/overview.tsx';
import { DetailedChart } from './detailed-chart.tsx';
import { detailedChartNode } from './picture.ts';

/** The chart of each role with the nodes in it, or the full chart of the selected or only node. */
export function ChartsView() {
  const node = detailedChartNode();
  const host = useRef<HTMLDivElement>(null);
  useFocusOn(selectedNode.value, host);
  if (nodeNames.value.length === 0) return <Waiting />;
  return (
    <div class="charts" ref={host}>
      {node === undefined ? <Overview /> : <DetailedChart key={node} node={node} />}
    </div>
  );
}

/** Moves the focus to the new chart if the focused element was removed with the old one. */
function useFocusOn(node: string | undefined, host: { readonly current: HTMLElement | null }): void {
  const before = useRef(node);
  useEffect(() => {
    const left = before.current;
    before.current = node;
    if (left === node || document.activeElement !== document.body) return;
    host.current?.querySelector<HTMLElement>('.large, .overview')?.focus({ preventScroll: true });
  }, [node]);
}

/** The placeholder shown until there is a node. */
function Waiting() {
  if (recording.value) return <p class="waiting">No actors exist before the first record.</p>;
  return (
    <p class="waiting">
      No charts yet. They appear here when a process publishes its trace.
      <br />
      To connect an XState app, use <code>createSynodInspector</code> or <code>@statelyai/inspect</code> with an address
      that the inspector printed at startup.
      <br />
      To view a saved trace, click Open … or drop the file on the page.
    </p>
  );
}
