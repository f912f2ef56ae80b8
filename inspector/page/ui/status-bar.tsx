import { useSignal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { isNodeRunning } from '../../src/model/system/state.ts';
import { openedFile } from '../open/open-file.ts';
import { isStandalone } from '../open/standalone.ts';
import { appActors, appEventLoss, appEvents, ineffectiveEvents } from '../state/app-events.ts';
import { isRunConnected, showsApp } from '../state/app-runs.ts';
import { nodesByEntityType, showsInternalActors } from '../state/entities.ts';
import {
  canPerformActions,
  connected,
  nodeNames,
  receivedCount,
  recording,
  skippedCount,
  system,
} from '../state/store.ts';

/** Shows the connection status and record counts. */
export function StatusBar() {
  return (
    <footer class="status-bar">
      {openedFile.value || isStandalone ? (
        <span>{openedFile.value?.name ?? 'saved page, no server'}</span>
      ) : (
        <span class={connected.value ? 'good' : 'bad'}>
          {connected.value ? 'connected' : 'disconnected, reconnecting'}
        </span>
      )}
      {showsApp.value ? <AppCounts /> : <NodeCounts />}
      {connected.value && !recording.value && !canPerformActions.value && (
        <span title="This page was opened with an address that does not permit actions.">read-only</span>
      )}
      {nodesByEntityType.value.size > 0 && (
        <label title="The actors that route, own and store entities">
          <input
            type="checkbox"
            checked={showsInternalActors.value}
            onChange={({ currentTarget }) => (showsInternalActors.value = currentTarget.checked)}
          />
          Show internal actors
        </label>
      )}
      {skippedCount.value > 0 && (
        <span class="bad">{skippedCount.value.toLocaleString('en')} records skipped: this page was too slow</span>
      )}
    </footer>
  );
}

function NodeCounts() {
  const rate = useSignal(0);
  useEffect(() => {
    let last = receivedCount.value;
    const timer = setInterval(() => {
      rate.value = receivedCount.value - last;
      last = receivedCount.value;
    }, 1_000);
    return () => clearInterval(timer);
  }, []);
  const up = Object.values(system.value).filter(isNodeRunning).length;
  return (
    <>
      <span>
        {up} of {nodeNames.value.length} {nodeNames.value.length === 1 ? 'node' : 'nodes'} up
      </span>
      <span>{receivedCount.value.toLocaleString('en')} records</span>
      {!recording.value && <span>{rate.value.toLocaleString('en')} per second</span>}
    </>
  );
}

function AppCounts() {
  const running = isRunConnected.value ? appActors.value.filter(({ phase }) => phase === 'running').length : 0;
  const events = appEvents.value.length;
  return (
    <>
      <span>
        {running} {running === 1 ? 'actor' : 'actors'} running
      </span>
      <span>
        {events.toLocaleString('en')} {events === 1 ? 'event' : 'events'}
        {appEventLoss.value && ' kept'}, {ineffectiveEvents.value.length.toLocaleString('en')} did nothing
      </span>
    </>
  );
}
