import { computed } from '@preact/signals';
import type { ComponentType } from 'preact';
import type { SavableImage } from '../pictures/picture.ts';
import { showsApp } from '../state/app-runs.ts';
import { hasTransactions } from '../state/in-doubt.ts';
import { lab } from '../state/lab.ts';
import { membershipActorNames } from '../state/membership.ts';
import { shownExplanation } from '../state/narration.ts';
import { chosenViews, isPresenting, type PaneName } from '../state/panes.ts';
import { isPlayed } from '../state/play.ts';
import { type RunKind, runKind } from '../state/run-kind.ts';
import { tourId } from '../state/tours.ts';
import { verdicts } from '../state/verdicts.ts';
import { AppChart } from '../views/app/app-chart.tsx';
import { AppEventList } from '../views/app/event-list.tsx';
import { CallsView, hasCalls } from '../views/calls/calls.tsx';
import { ChartsView } from '../views/charts/charts.tsx';
import { chartPicture } from '../views/charts/picture.ts';
import { EntitiesView, hasEntities } from '../views/entities/entities-view.tsx';
import { EventLog } from '../views/events/event-log.tsx';
import { LabView } from '../views/lab/lab.tsx';
import { hasLogs, hasQuorumsOnly, LogsView, QuorumsView } from '../views/logs/logs.tsx';
import { hasRequests, RequestsView } from '../views/requests/requests.tsx';
import { hasRing, RingPanel } from '../views/ring/ring-view.tsx';
import { SpaceTimeView, spacetimePicture } from '../views/spacetime/spacetime-view.tsx';
import { StateView } from '../views/state/state-view.tsx';
import { StatisticsView } from '../views/statistics/statistics-view.tsx';
import { StoryPanel } from '../views/story/story-view.tsx';
import { TopologyView } from '../views/topology/topology.tsx';
import { TransactionsView } from '../views/transactions/transactions.tsx';
import { ClientsView, VerdictsView } from '../views/verdicts/verdicts.tsx';
import { WhyView } from '../views/why/why-view.tsx';
import { MembersView } from './members.tsx';

/** A view of a pane, such as Charts or Events. All views share the selection and the cursor. */
export interface PaneView {
  readonly id: string;
  readonly title: string;
  readonly panes: readonly PaneName[];
  readonly component: ComponentType;
  /** Returns a custom image for saving. By default, the pane's content is captured. */
  readonly picture?: () => SavableImage | undefined;
  /** Whether the view applies to this run. Default: always. */
  readonly isOffered?: () => boolean;
}

const VIEWS: readonly PaneView[] = [
  { id: 'story', title: 'Story', panes: ['side'], component: StoryPanel },
  {
    id: 'why',
    title: 'Why?',
    panes: ['side'],
    component: WhyView,
    isOffered: () => shownExplanation.value !== undefined,
  },
  { id: 'entities', title: 'Entities', panes: ['middle'], component: EntitiesView, isOffered: hasEntities },
  {
    id: 'transactions',
    title: 'Transactions',
    panes: ['middle'],
    component: TransactionsView,
    isOffered: () => hasTransactions.value,
  },
  {
    id: 'members',
    title: 'Members',
    panes: ['middle'],
    component: MembersView,
    isOffered: () => membershipActorNames.value.length > 0,
  },
  { id: 'ring', title: 'Ring', panes: ['middle'], component: RingPanel, isOffered: hasRing },
  { id: 'charts', title: 'Charts', panes: ['middle'], component: ChartsView, picture: chartPicture },
  { id: 'topology', title: 'Topology', panes: ['middle'], component: TopologyView },
  { id: 'logs', title: 'Logs', panes: ['middle'], component: LogsView, isOffered: hasLogs },
  { id: 'quorums', title: 'Quorums', panes: ['middle'], component: QuorumsView, isOffered: hasQuorumsOnly },
  { id: 'calls', title: 'Calls', panes: ['middle'], component: CallsView, isOffered: hasCalls },
  { id: 'requests', title: 'Requests', panes: ['middle'], component: RequestsView, isOffered: hasRequests },
  {
    id: 'verdicts',
    title: 'Verdicts',
    panes: ['middle', 'side'],
    component: VerdictsView,
    isOffered: () => verdicts.value !== undefined,
  },
  { id: 'lab', title: 'Lab', panes: ['middle', 'side'], component: LabView, isOffered: () => lab.value !== undefined },
  { id: 'events', title: 'Events', panes: ['side', 'middle'], component: EventLog },
  {
    id: 'spacetime',
    title: 'Space–time',
    panes: ['side', 'middle'],
    component: SpaceTimeView,
    picture: spacetimePicture,
  },
  { id: 'state', title: 'State', panes: ['side', 'middle'], component: StateView },
  { id: 'statistics', title: 'Statistics', panes: ['side', 'middle'], component: StatisticsView },
];

const APP_VIEWS: readonly PaneView[] = [
  {
    id: 'why',
    title: 'Why?',
    panes: ['side'],
    component: WhyView,
    // A race is explained by the history of its clients.
    isOffered: () => !!shownExplanation.value && !!verdicts.value?.diagnosis && !verdicts.value.history,
  },
  { id: 'events', title: 'Events', panes: ['side'], component: AppEventList },
  { id: 'story', title: 'Story', panes: ['side'], component: StoryPanel },
  {
    id: 'clients',
    title: 'Clients',
    panes: ['middle'],
    component: ClientsView,
    isOffered: () => verdicts.value?.history !== undefined,
  },
  { id: 'charts', title: 'Chart', panes: ['middle'], component: AppChart, picture: chartPicture },
  { id: 'state', title: 'State', panes: ['middle'], component: StateView },
  { id: 'spacetime', title: 'Sequence', panes: ['middle'], component: SpaceTimeView, picture: spacetimePicture },
  { id: 'topology', title: 'Messages', panes: ['middle'], component: TopologyView },
  { id: 'statistics', title: 'Statistics', panes: ['middle'], component: StatisticsView },
  { id: 'records', title: 'Records', panes: ['side'], component: EventLog },
];

/** The initial views for each kind of run. Default: the first available view. */
const OPENING: Readonly<Record<RunKind, Partial<Record<PaneName, string>>>> = {
  counterexample: { middle: 'spacetime', side: 'why' },
  model: { side: 'lab' },
  cluster: {},
  app: { side: 'events' },
};

/** The views available in a pane. The side pane omits the view shown in the main pane. */
export function availableViews(pane: PaneName): readonly PaneView[] {
  const middle = pane === 'side' ? viewInPane('middle') : undefined;
  return (showsApp.value ? APP_VIEWS : VIEWS).filter(
    (view) => view.panes.includes(pane) && view !== middle && (view.isOffered?.() ?? true),
  );
}

/** The view currently shown in a pane. */
export function viewInPane(pane: PaneName): PaneView | undefined {
  const views = availableViews(pane);
  const find = (id: string | undefined) => views.find((view) => view.id === id);
  const opening = showsApp.value ? undefined : OPENING[runKind.value][pane];
  // The chart accompanies the messages of a played cluster, unless the protocol has a ring or members.
  if (isPlayed.value && pane === 'middle')
    return find(chosenViews.middle.value) ?? find('ring') ?? find('members') ?? find('charts');
  // A tour leads through the story itself.
  const isToured = opening === 'why' && tourId.value !== undefined;
  return find(chosenViews[pane].value) ?? find(isToured ? 'story' : opening) ?? views[0];
}

/** Whether the Entities view is open. It fills the window. */
export const showsDashboard = computed(() => hasEntities() && viewInPane('middle')?.id === 'entities');

/** Whether Why? is open beside the diagram. The evidence then replaces the node list, which other views need. */
export const showsWhy = computed(
  () =>
    !isPresenting.value &&
    !showsApp.value &&
    viewInPane('side')?.id === 'why' &&
    viewInPane('middle')?.id === 'spacetime',
);
