import type { Chart } from '@synod/protocol';
import { type ChartState, type ChartTransition, checkOptions } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { withActorNames } from '../model/chart/actor-names.ts';
import { chartToDraw } from '../model/code/labels.ts';
import { descendantsOf, historyKind, invokesOf, statesOf } from './chart-parts.ts';
import { escapeMermaidText, MermaidIds } from './mermaid-text.ts';
import { triggerText } from './text.ts';

export interface MermaidChartOptions {
  /**
   * `full` (default) includes actions and targetless transitions.
   * `compact` has only the events and guards of transitions with a target.
   */
  readonly detail?: 'full' | 'compact';
}

/**
 * Exports a chart as a Mermaid state diagram (`stateDiagram-v2`). Regions are separated by `--`. Entry and exit
 * actions, invoked actors and targetless transitions become notes. Mermaid has no root or history states, so the root's
 * transitions become notes at their targets, and a history state is named H, or H* if deep.
 */
export function mermaidChart(source: Chart | AnyStateMachine, options: MermaidChartOptions = {}): string {
  checkOptions('mermaidChart', options, 'detail');
  const { detail = 'full' } = options;
  return new Diagram(chartToDraw(source), detail === 'full').text();
}

class Diagram {
  readonly #root: ChartState;
  readonly #full: boolean;
  readonly #branches: ReadonlyMap<string, string>;
  readonly #names = new MermaidIds();
  readonly #keys = new Map<string, string>();
  readonly #parents = new Map<string, ChartState>();
  /** The lines of each state's note. Mermaid keeps only the last note of a state. */
  readonly #notes = new Map<string, string[]>();
  readonly #lines: string[] = ['stateDiagram-v2'];

  constructor(chart: Chart, full: boolean) {
    const { root } = withActorNames(chart);
    this.#branches = new Map([...statesOf(chart)].flatMap(branchesOf));
    // The root gets its own box only if it is parallel or has no children.
    const isDrawn = root.kind === 'parallel' || root.states.length === 0;
    const { initial: _, entryLabels: _entry, exitLabels: _exit, ...bare } = root;
    this.#root = isDrawn
      ? { ...bare, id: '', kind: 'compound', initial: root.id, entry: [], exit: [], transitions: [], states: [root] }
      : root;
    this.#full = full;
    this.#adopt(this.#root);
    this.#gatherNotes();
  }

  text(): string {
    this.#inside(this.#root, '  ');
    return this.#lines.join('\n');
  }

  #adopt(state: ChartState): void {
    for (const child of state.states) {
      this.#parents.set(child.id, state);
      this.#keys.set(child.id, child.key);
      this.#adopt(child);
    }
  }

  #inside(state: ChartState, indent: string): void {
    for (const [index, child] of state.states.entries()) {
      if (index > 0 && state.kind === 'parallel') this.#lines.push(`${indent}--`);
      this.#state(child, indent);
    }
    if (state.kind === 'parallel') return;
    if (state.initial !== undefined) this.#lines.push(`${indent}[*] --> ${this.#names.of(state.initial)}`);
    this.#transitions(state, state, indent);
    for (const child of state.states)
      if (child.kind === 'final') this.#lines.push(`${indent}${this.#names.of(child.id)} --> [*]`);
    this.#notesInside(state, indent);
  }

  #state(state: ChartState, indent: string): void {
    const head = `${indent}state "${escapeMermaidText(titleOf(state))}" as ${this.#names.of(state.id)}`;
    if (state.states.length === 0) {
      this.#lines.push(head);
      return;
    }
    this.#lines.push(`${head} {`);
    this.#inside(state, `${indent}  `);
    this.#lines.push(`${indent}}`);
  }

  /**
   * Writes the transitions among the descendants of `of` whose innermost common ancestor is `block`. They must go in
   * that block, because Mermaid places a state where it is first mentioned. Transitions between the same states share
   * an arrow, since Mermaid would overlap them.
   */
  #transitions(block: ChartState, of: ChartState, indent: string): void {
    for (const child of of.states) {
      const arrows = new Map<string, string[]>();
      for (const transition of child.transitions)
        for (const target of transition.targets.map((id) => this.#drawn(id)))
          if (this.#around(child.id, target) === block && !this.#isNoted(child, target))
            arrows.set(target, [...(arrows.get(target) ?? []), this.#label(transition)]);
      for (const [target, labels] of arrows)
        this.#lines.push(
          `${indent}${this.#names.of(child.id)} --> ${this.#names.of(target)} : ${labels.join('<br/>')}`,
        );
      this.#transitions(block, child, indent);
    }
  }

  /** Maps the root, which is not drawn, to its initial state. */
  #drawn(id: string): string {
    return id === this.#root.id ? (this.#root.initial ?? id) : id;
  }

  /** The innermost common ancestor that is not parallel. */
  #around(source: string, target: string): ChartState {
    const above = new Set<ChartState>();
    for (let state = this.#parents.get(source); state; state = this.#parents.get(state.id)) above.add(state);
    for (let state = this.#parents.get(target); state; state = this.#parents.get(state.id))
      if (above.has(state) && state.kind !== 'parallel') return state;
    return this.#root;
  }

  #label(transition: ChartTransition): string {
    const trigger = escapeMermaidText(triggerText(transition, this.#branches.get(transition.ref)));
    const actions = transition.actionLabels ?? transition.actions;
    return this.#full && actions.length > 0 ? `${trigger} / ${escapeMermaidText(actions.join(', '))}` : trigger;
  }

  #notesInside(state: ChartState, indent: string): void {
    for (const child of state.states) {
      const lines = this.#notes.get(child.id) ?? [];
      const head = `${indent}note ${this.#full ? 'right' : 'left'} of ${this.#names.of(child.id)}`;
      if (lines.length === 1) this.#lines.push(`${head} : ${lines[0]}`);
      else if (lines.length > 1)
        this.#lines.push(head, ...lines.map((line) => `${indent}  ${line}`), `${indent}end note`);
    }
  }

  #gatherNotes(): void {
    const { id, key, initial, states } = this.#root;
    if (this.#full) for (const state of descendantsOf(this.#root)) this.#note(state.id, this.#facts(state));
    for (const state of [this.#root, ...descendantsOf(this.#root)])
      for (const transition of state.transitions)
        for (const target of transition.targets) this.#noteTransition(state, target, transition);
    const facts = this.#full ? this.#facts(this.#root) : [];
    if (facts.length > 0)
      this.#note(initial ?? states[0]?.id ?? id, [escapeMermaidText(`in every state of ${key}`), ...facts]);
  }

  /**
   * Whether a transition must be a note.
   * Mermaid usually fails to draw arrows to an ancestor or descendant, or to or from a region.
   */
  #isNoted(state: ChartState, target: string): boolean {
    if (target === state.id) return state.states.length > 0 || this.#isRegion(target);
    if (this.#isAround(state.id, target) || this.#isAround(target, state.id)) return true;
    return this.#isRegion(state.id) || this.#isRegion(target);
  }

  #isRegion(id: string): boolean {
    return this.#parents.get(id)?.kind === 'parallel';
  }

  #isAround(outer: string, inner: string): boolean {
    for (let state = this.#parents.get(inner); state; state = this.#parents.get(state.id))
      if (state.id === outer) return true;
    return false;
  }

  /** Adds lines to a state's note. A region uses its parent's note, since Mermaid cannot attach one to a region. */
  #note(id: string, lines: readonly string[]): void {
    const parent = this.#parents.get(id);
    if (lines.length === 0) return;
    if (parent?.kind !== 'parallel') {
      this.#notes.set(id, [...(this.#notes.get(id) ?? []), ...lines]);
      return;
    }
    const region = escapeMermaidText(this.#keys.get(id) ?? id);
    this.#note(
      parent.id,
      lines.map((line) => `in ${region}, ${line}`),
    );
  }

  #noteTransition(state: ChartState, target: string, transition: ChartTransition): void {
    const label = this.#label(transition);
    const inner = [...descendantsOf(state)].flatMap(({ transitions }) => transitions);
    const isOverridden = transition.kind !== 'after' && inner.some(({ event }) => event === transition.event);
    const limit = isOverridden ? ' that does not take it' : '';
    if (state === this.#root) return this.#note(this.#drawn(target), [`from every state${limit}, ${label}`]);
    if (!this.#isNoted(state, target)) return;
    const [own = '', end = ''] = [state.key, this.#keys.get(target) ?? target].map(escapeMermaidText);
    if (this.#isAround(state.id, target)) return this.#note(target, [`from every state of ${own}${limit}, ${label}`]);
    const isBack = target === state.id || this.#isAround(target, state.id);
    this.#note(state.id, [`${label}, ${isBack ? `back to where ${end} begins` : `to ${end}`}`]);
  }

  #facts(state: ChartState): string[] {
    const { entryLabels: entry = state.entry, exitLabels: exit = state.exit, transitions } = state;
    return [
      ...(entry.length > 0 ? [`entry / ${escapeMermaidText(entry.join(', '))}`] : []),
      ...(exit.length > 0 ? [`exit / ${escapeMermaidText(exit.join(', '))}`] : []),
      ...invokesOf(state).map(({ id, src }, at) =>
        escapeMermaidText(`invokes ${src}${id === `${at}.${state.id}` ? '' : ` as ${id}`}`),
      ),
      ...transitions.filter(({ targets }) => targets.length === 0).map((transition) => this.#label(transition)),
    ];
  }
}

/** Numbers the transitions that share a trigger, in the order in which they are tried. */
const branchesOf = ({ transitions }: ChartState): [ref: string, text: string][] =>
  transitions.flatMap((transition) => {
    const branches = transitions.filter(({ kind, event }) => kind === transition.kind && event === transition.event);
    const at = branches.indexOf(transition);
    const isElse = at > 0 && at === branches.findIndex(({ guard }) => guard === undefined);
    return branches.length > 1 ? [[transition.ref, `(${at + 1})${isElse ? ' else' : ''}`]] : [];
  });

function titleOf(state: ChartState): string {
  if (state.kind !== 'history') return state.key;
  return `${historyKind(state) === 'deep' ? 'H*' : 'H'} ${state.key}`;
}
