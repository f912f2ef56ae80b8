import { toolsPart } from '../state/app-layout.ts';
import { showsApp } from '../state/app-runs.ts';
import { isPresenting, type PaneName } from '../state/panes.ts';
import { type RunKind, runKind } from '../state/run-kind.ts';
import { recording } from '../state/store.ts';
import { availableViews, type PaneView, viewInPane } from './views.ts';

const MAX_TABS: Readonly<Record<PaneName, number>> = { middle: 4, side: 3 };

/** The views that can have a tab, most useful first. No view is listed for both panes. */
type Preferred = Readonly<Record<PaneName, readonly string[]>>;

const APP: Preferred = { middle: ['clients', 'charts', 'state', 'spacetime'], side: ['why', 'events', 'story'] };
const CLUSTER: Preferred = {
  middle: [
    'entities',
    'transactions',
    'members',
    'ring',
    'charts',
    'spacetime',
    'logs',
    'quorums',
    'calls',
    'topology',
  ],
  side: ['why', 'story', 'events', 'state'],
};
const LIVE: Preferred = { ...CLUSTER, side: ['why', 'story', 'verdicts', 'events', 'state'] };
const PREFERRED: Readonly<Record<RunKind, Preferred>> = {
  counterexample: { ...CLUSTER, middle: ['spacetime', 'charts', 'verdicts', 'lab', 'topology'] },
  model: { ...CLUSTER, side: ['why', 'lab', 'story', 'events'] },
  cluster: CLUSTER,
  app: CLUSTER,
};

/** The views that have a tab in a pane. A view from the menu has the last tab while it is shown. */
export function tabsOf(pane: PaneName): readonly PaneView[] {
  const views = availableViews(pane);
  const current = viewInPane(pane);
  const beside = pane === 'middle' && !isPresenting.value ? viewInPane('side') : undefined;
  const tabs = (showsApp.value ? APP : recording.value ? PREFERRED[runKind.value] : LIVE)[pane]
    .flatMap((id) => views.filter((view) => view.id === id && view !== beside))
    .slice(0, toolsPart.isShown() ? MAX_TABS[pane] : 1);
  return !current || tabs.includes(current) ? tabs : [...tabs.slice(0, MAX_TABS[pane] - 1), current];
}
