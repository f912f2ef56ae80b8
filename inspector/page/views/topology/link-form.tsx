import type { LinkFault } from '@synod/protocol/internal/host';
import { useState } from 'preact/hooks';
import type { ControlRequest, LinkControl } from '../../../src/model/system/controls.ts';
import { requestControl } from '../../state/connection.ts';
import { faults, liveFaults } from '../../state/faults.ts';
import { shortAddress, showsActorsAsNodes } from '../../state/single-node.ts';
import { controls, nodeNames } from '../../state/store.ts';
import { linkSummary } from './link-text.ts';
import { NumberField } from './number-field.tsx';
import { canAddLinkFaults, type LinkEnds, selectedLink, traffic, trafficWindow } from './state.ts';
import { linkKey } from './traffic.ts';

/** The link faults that the user can set, with label, unit and maximum. */
const FIELDS = [
  { kind: 'drop', label: 'Drop', unit: '%', max: 100 },
  { kind: 'delay', label: 'Delay', unit: 'ms', max: 60_000 },
  { kind: 'duplicate', label: 'Duplicate', unit: '%', max: 100 },
] as const;

/** Shows a link's statistics and, if permitted, a form for its faults. */
export function LinkForm({ ends }: { ends: LinkEnds }) {
  const { from, to } = ends;
  const source = shortAddress(from);
  const target = shortAddress(to);
  return (
    <section class="link-form" aria-label={`Link ${source} to ${target}`}>
      <h3>
        {source} → {target}
        <button
          type="button"
          aria-label="Close link"
          onClick={() => {
            selectedLink.value = undefined;
          }}
        >
          Close
        </button>
      </h3>
      <p>
        {linkSummary(source, target, traffic.value.links.get(linkKey(from, to)), faults.value, trafficWindow.value)}
      </p>
      {canAddLinkFaults.value && !showsActorsAsNodes.value && <Fields from={from} to={to} />}
    </section>
  );
}

/** A form for faults on any link or all links, including idle ones. */
export function AnyLinkForm() {
  const [from, setFrom] = useState(ALL);
  const [to, setTo] = useState(ALL);
  return (
    <section class="link-form" aria-label="Link faults">
      <h3>Link faults</h3>
      <div class="ends">
        <Ends label="from" value={from} choose={setFrom} />
        <Ends label="to" value={to} choose={setTo} />
      </div>
      <Fields key={`${from}>${to}`} from={from} to={to} />
    </section>
  );
}

/** The option value for "all nodes". */
const ALL = '';

function Ends({ label, value, choose }: { label: string; value: string; choose: (node: string) => void }) {
  return (
    <label>
      {label}
      <select value={value} onChange={(event) => choose(event.currentTarget.value)}>
        <option value={ALL}>all</option>
        {nodeNames.value.map((node) => (
          <option key={node}>{node}</option>
        ))}
      </select>
    </label>
  );
}

function Fields({ from, to }: LinkEnds) {
  const offered = FIELDS.filter(({ kind }) => controls.value.includes(kind));
  const currentAmount = (kind: LinkControl): number => liveAmountOf(kind, { from, to });
  const [values, setValues] = useState<Readonly<Record<string, string>>>({});
  const [isBoth, setBoth] = useState(false);
  const shown = (kind: LinkControl): string => values[kind] ?? String(currentAmount(kind));
  const apply = (event: Event): void => {
    event.preventDefault();
    const links = isBoth
      ? [
          { from, to },
          { from: to, to: from },
        ]
      : [{ from, to }];
    const asked = offered.flatMap(({ kind }) =>
      links
        .filter((ends) => isBoth || Number(shown(kind)) !== currentAmount(kind) || ends.from !== from)
        .map((ends): ControlRequest => ({ control: 'disturb', fault: faultOf(kind, ends, Number(shown(kind))) })),
    );
    if (asked.length > 0) requestControl(...asked);
    setValues({});
  };
  return (
    <form onSubmit={apply}>
      {offered.map(({ kind, label, unit, max }) => (
        <NumberField
          key={kind}
          {...{ name: kind, label, unit, min: 0, max }}
          value={shown(kind)}
          set={(value) => setValues({ ...values, [kind]: value })}
        />
      ))}
      <label class="both">
        <input type="checkbox" checked={isBoth} onChange={(event) => setBoth(event.currentTarget.checked)} />
        both directions
      </label>
      <button type="submit" disabled={from === to && from !== ALL}>
        Apply to {from === ALL || to === ALL ? 'links' : 'link'}
      </button>
    </form>
  );
}

/** The magnitude of the fault that is set for exactly this link, or 0. */
export const liveAmountOf = (kind: LinkControl, { from, to }: LinkEnds): number =>
  amountOf(liveFaults.value.links.find((fault) => isExactly(fault, kind, from, to)));

/** Whether a fault has this kind and exactly these endpoints. */
const isExactly = ({ kind, from, to }: LinkFault, wanted: LinkControl, source: string, target: string): boolean =>
  kind === wanted && isJust(from, source) && isJust(to, target);

const isJust = (nodes: readonly string[] | undefined, node: string): boolean =>
  node === ALL ? nodes === undefined : nodes?.length === 1 && nodes[0] === node;

/** A fault's magnitude, in the unit of its form field. */
function amountOf(fault: LinkFault | undefined): number {
  if (!fault) return 0;
  return fault.kind === 'delay' ? fault.addMs[1] : Number((fault.chance * 100).toFixed(3));
}

export function faultOf(kind: LinkControl, { from, to }: LinkEnds, amount: number): LinkFault {
  const links = { ...(from !== ALL && { from: [from] }), ...(to !== ALL && { to: [to] }) };
  return kind === 'delay'
    ? { kind, ...links, addMs: [amount, amount] }
    : { kind, ...links, chance: Math.min(1, amount / 100) };
}
