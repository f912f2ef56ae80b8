import { byName } from '../../../src/model/system/by-name.ts';
import { formatDuration } from '../../../src/model/time-text.ts';
import { faults, isShowingLive, liveFaults } from '../../state/faults.ts';
import { shortAddress, showsActorsAsNodes } from '../../state/single-node.ts';
import { controls, selectedNode } from '../../state/store.ts';
import { ClockForm } from './clock-form.tsx';
import { AnyLinkForm, LinkForm } from './link-form.tsx';
import { faultsLabel, faultsOnLink, isLinkCut, trafficText } from './link-text.ts';
import {
  canAddLinkFaults,
  hoveredItem,
  selectedLink,
  selectedNodeOrActor,
  toggleLinkSelection,
  traffic,
  trafficWindow,
} from './state.ts';
import type { LinkTraffic } from './traffic.ts';

/** Maximum number of links listed. */
const MAX_ROWS = 60;

/** The link table and fault forms. They offer every pointer action by keyboard too. */
export function SidePanel() {
  const node = selectedNode.value;
  const isSkewable = node !== undefined && isShowingLive.value && controls.value.includes('skew');
  return (
    <aside class="topology-side" aria-label="Links">
      {selectedLink.value && (
        <LinkForm key={`${selectedLink.value.from}>${selectedLink.value.to}`} ends={selectedLink.value} />
      )}
      {isSkewable && <ClockForm key={node} node={node} rate={liveFaults.value.rates[node] ?? 1} />}
      {canAddLinkFaults.value && !selectedLink.value && <AnyLinkForm />}
      <Links />
    </aside>
  );
}

/** The busiest links of the selected node, or of all nodes. Sorted by name, so rows do not move under the pointer. */
function Links() {
  const node = selectedNodeOrActor.value;
  const all = [...traffic.value.links.values()].filter(
    ({ from, to }) => node === undefined || from === node || to === node,
  );
  const busiest = all.sort((a, b) => b.sent - a.sent).slice(0, MAX_ROWS);
  if (busiest.length === 0)
    return (
      <p class="empty">
        No messages {node === undefined ? '' : `from or to ${shortAddress(node)} `}in this time window.
      </p>
    );
  return (
    <table class="links">
      <caption>{node === undefined ? 'Links' : `Links of ${shortAddress(node)}`}</caption>
      <thead>
        <tr>
          <th scope="col">link</th>
          <th scope="col">sent</th>
          <th scope="col">{trafficWindow.value.unit === 'step' ? 'steps' : 'latency'}</th>
          <th scope="col" title="sent, but neither delivered nor lost yet">
            in flight
          </th>
          <th scope="col">lost</th>
        </tr>
      </thead>
      <tbody>
        {busiest
          .sort((a, b) => byName(a.from, b.from) || byName(a.to, b.to))
          .map((link) => (
            <Row key={`${link.from}>${link.to}`} link={link} />
          ))}
      </tbody>
      {all.length > MAX_ROWS && (
        <tfoot>
          <tr>
            <td colSpan={5}>
              {all.length - MAX_ROWS} more links. Select {showsActorsAsNodes.value ? 'an actor' : 'a node'} to see its
              links.
            </td>
          </tr>
        </tfoot>
      )}
    </table>
  );
}

function Row({ link }: { link: LinkTraffic }) {
  const { from, to, sent, latencyMs, inFlight, lost, twice } = link;
  const isSelected = selectedLink.value?.from === from && selectedLink.value.to === to;
  const linkFaults = faultsOnLink(faults.value, from, to);
  const trouble = [
    isLinkCut(faults.value, from, to) && 'partitioned',
    linkFaults.length > 0 && faultsLabel(linkFaults),
  ].filter(Boolean);
  return (
    <tr
      class={isSelected ? 'selected' : undefined}
      onPointerEnter={() => {
        hoveredItem.value = { from, to };
      }}
    >
      <th scope="row">
        <button
          type="button"
          aria-pressed={isSelected}
          title={`${from} → ${to}\n${canAddLinkFaults.value ? 'Add faults to this link' : 'Show details of this link'}`}
          onClick={() => toggleLinkSelection({ from, to })}
        >
          {shortAddress(from)} → {shortAddress(to)}
        </button>
        {trouble.length > 0 && <span class="trouble">{trouble.join(', ')}</span>}
      </th>
      <td>{trafficText(sent, trafficWindow.value)}</td>
      <td>{latencyMs === undefined ? '–' : formatDuration(latencyMs, trafficWindow.value.unit)}</td>
      <td>{inFlight}</td>
      <td>
        {lost}
        {twice > 0 && <span class="trouble"> +{twice} duplicated</span>}
      </td>
    </tr>
  );
}
