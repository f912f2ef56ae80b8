import type { Chart } from '@synod/protocol';
import { formatStateValue } from '../../../src/model/chart/active.ts';
import { stateKeys } from '../../../src/model/narrator/phrasebook.ts';
import { TraceScan } from '../../../src/model/store/scan.ts';
import type { TraceStore } from '../../../src/model/store/trace-store.ts';
import { NODE_DOWN } from '../../../src/model/system/state.ts';
import type { RingModel } from './ring.ts';

interface Watched {
  readonly node: string;
  /** The top-level state in which the actor is part of its ring. */
  readonly state: string;
  isMember: boolean;
}

/** Finds the records at which an actor enters or leaves its ring. An actor that begins as a member changes nothing. */
export class RingChanges extends TraceScan {
  readonly #actors = new Map<string, Watched>();
  #changes: { readonly index: number; readonly address: string }[] = [];

  constructor(trace: TraceStore) {
    super(trace);
    for (const { node, actors } of Object.values(trace.systemAt(trace.first)))
      for (const { address, chart, state, phase } of Object.values(actors))
        this.#watch(address, node, chart, phase === 'running' ? formatStateValue(state) : '');
  }

  /** The address of the actor that last entered or left this ring before a record. */
  lastBefore(cursor: number, { nodes }: RingModel): string | undefined {
    return this.#changes.findLast(({ index, address }) => index < cursor && nodes.has(address))?.address;
  }

  protected visit(index: number): void {
    const { trace } = this;
    const kind = trace.kind(index);
    const address = trace.actor(index);
    const record = kind === 'spawn' ? trace.peekRecord(index) : undefined;
    if (record?.type === 'spawn') this.#watch(address, record.node, record.chart, trace.state(index));
    if (kind === 'spawn' || kind === 'transition') this.#moves(index, address, trace.state(index));
    else if (kind === 'crash' || kind === 'stop' || (kind === 'note' && trace.label(index) === NODE_DOWN))
      for (const [each, { node }] of this.#actors)
        if (address ? each === address : node === trace.node(index)) this.#moves(index, each, '');
  }

  protected override forget(): void {
    const { first } = this.trace;
    if ((this.#changes[0]?.index ?? first) < first) this.#changes = this.#changes.filter(({ index }) => index >= first);
  }

  #watch(address: string, node: string, chart: Chart, stateText: string): void {
    const state = chart.view?.ring?.state;
    if (state !== undefined && !this.#actors.has(address))
      this.#actors.set(address, { node, state, isMember: stateKeys(stateText)[0] === state });
  }

  #moves(index: number, address: string, stateText: string): void {
    const actor = this.#actors.get(address);
    if (!actor || actor.isMember === (stateKeys(stateText)[0] === actor.state)) return;
    actor.isMember = !actor.isMember;
    this.#changes.push({ index, address });
  }
}
