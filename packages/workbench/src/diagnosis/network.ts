import type { DescribedFact } from '@synod/inspector/internal';
import type { NodeView } from '@synod/protocol';
import type { NetworkView, StateProperty } from '@synod/protocol/internal/define';
import { type DescribedEvidence, evidenceOfState } from './evidence.ts';
import type { RunStates } from './run-states.ts';
import { describeValue } from './values.ts';

const MAX_MESSAGES = 6;

/** The evidence for a state property. It lists the messages in flight if the property reads them. */
export function evidenceWithNetwork(property: StateProperty, run: RunStates, network: NetworkView): DescribedEvidence {
  let isRead = false;
  const watched: NetworkView = {
    connected: network.connected,
    get inFlight() {
      isRead = true;
      return network.inFlight;
    },
  };
  const holds = (nodes: readonly NodeView[]) => property.holds(nodes, watched);
  const evidence = evidenceOfState(
    { kind: property.kind, holds, evidence: (nodes) => property.evidence?.(nodes, watched) },
    run,
  );
  if (!isRead) return evidence;
  const { inFlight } = network;
  const messages = inFlight.slice(0, MAX_MESSAGES).map(
    ({ from, to, message }): DescribedFact => ({
      actor: from,
      label: `in flight to ${to}`,
      value: describeValue(run.redact(message)),
    }),
  );
  const count = { label: 'messages in flight', value: `${inFlight.length}` };
  return { ...evidence, facts: [...evidence.facts, ...messages, count] };
}
