import type { Chart } from '@synod/protocol';
import { type ChartState, type ChartTransition, checkOptions } from '@synod/statechart/internal';
import { historyKind, invokesOf, statesOf } from './chart-parts.ts';
import { prefixMatches, scxmlEventName, sortedForScxml } from './scxml-events.ts';
import { XmlIds, xmlComment, xmlElement } from './xml.ts';

/** The XML namespace of Synod's SCXML extensions. */
export const SCXML_EXTENSION = 'https://synod.dev/scxml';

export interface ScxmlOptions {
  /** Called for each feature that SCXML cannot express. The document also gets a comment. */
  readonly onInexpressible?: (what: string) => void;
}

/**
 * Exports a chart as SCXML (https://www.w3.org/TR/scxml), with the machine as the only top-level state.
 *
 * Guards become `cond="guard('name')"` and named delays `delayexpr="delay('name')"`; the processor's data model must
 * define both functions. Actions become `<synod:action name="…"/>`. A delay is a `<send>` on entry, cancelled on exit.
 *
 * Dots in state ids become dashes, since `done.state.a` would match `done.state.a.b`. `synod:id` and `synod:event` keep
 * the original names.
 */
export function scxml(chart: Chart, options: ScxmlOptions = {}): string {
  checkOptions('scxml', options, 'onInexpressible');
  return new Document(chart, options).text();
}

class Document {
  readonly #chart: Chart;
  readonly #options: ScxmlOptions;
  readonly #ids = new XmlIds();
  readonly #parents = new Map<string, ChartState>();
  readonly #events: ReadonlySet<string>;

  constructor(chart: Chart, options: ScxmlOptions) {
    this.#chart = chart;
    this.#options = options;
    const all = [...statesOf(chart)];
    for (const state of all) for (const child of state.states) this.#parents.set(child.id, state);
    for (const { id } of all) this.#ids.of(id);
    this.#events = new Set(
      all.flatMap(({ transitions }) => transitions.flatMap(({ kind, event }) => (kind === 'event' ? [event] : []))),
    );
  }

  text(): string {
    const values = {
      xmlns: 'http://www.w3.org/2005/07/scxml',
      'xmlns:synod': SCXML_EXTENSION,
      version: '1.0',
      datamodel: 'ecmascript',
      'synod:machine': this.#chart.id,
      initial: this.#ids.of(this.#chart.root.id),
    };
    const lines = xmlElement('scxml', values, this.#state(this.#chart.root));
    return ['<?xml version="1.0" encoding="UTF-8"?>', ...lines, ''].join('\n');
  }

  #state(state: ChartState): string[] {
    if (state.kind === 'history') return this.#history(state);
    const { id, kind, tags, description } = state;
    const name = kind === 'parallel' ? 'parallel' : kind === 'final' ? 'final' : 'state';
    const values = {
      ...this.#named(id),
      ...(kind === 'compound' && state.initial !== undefined && { initial: this.#ids.of(state.initial) }),
      ...(tags.length > 0 && { 'synod:tags': tags.join(' ') }),
    };
    const isOpen = kind !== 'final';
    const transitions = isOpen ? sortedForScxml(state.transitions) : [];
    return xmlElement(name, values, [
      ...(description === undefined ? [] : [xmlComment(description)]),
      ...(isOpen ? [] : this.#closed(state)),
      ...this.#entry(state),
      ...this.#exit(state),
      ...transitions.flatMap((transition) => this.#transition(state, transition)),
      ...invokesOf(state).flatMap(({ id: actor, src }) =>
        xmlElement('invoke', { id: this.#actor(actor), src, type: 'synod' }),
      ),
      ...state.states.flatMap((child) => this.#state(child)),
    ]);
  }

  #named(id: string): Readonly<Record<string, string>> {
    const written = this.#ids.of(id);
    return { id: written, ...(written !== id && { 'synod:id': id }) };
  }

  /** SCXML final states cannot have transitions. */
  #closed({ id, transitions }: ChartState): string[] {
    return transitions.length === 0 ? [] : [this.#cannot(`the final state ${id} has transitions, which are left out`)];
  }

  #history(state: ChartState): string[] {
    const parent = this.#parents.get(state.id);
    const kind = historyKind(state);
    const first = parent?.kind === 'parallel' ? regionsOf(parent) : [parent?.initial ?? ''];
    const notes =
      kind === undefined ? [this.#cannot(`the chart does not say whether the history ${state.id} is deep`)] : [];
    const targets = first.filter((id) => id !== '').map((id) => this.#ids.of(id));
    return [
      ...notes,
      ...xmlElement('history', { ...this.#named(state.id), type: kind ?? 'shallow' }, [
        ...xmlElement('transition', { target: targets.join(' ') }),
      ]),
    ];
  }

  #entry(state: ChartState): string[] {
    const timers = delaysOf(state).flatMap((delay) =>
      xmlElement('send', {
        id: this.#timer(state, delay),
        event: this.#timer(state, delay),
        ...(/^\d+$/.test(delay) ? { delay: `${delay}ms` } : { delayexpr: `delay(${quoted(delay)})` }),
      }),
    );
    const inside = [...actions(state.entry), ...timers];
    return inside.length === 0 ? [] : xmlElement('onentry', {}, inside);
  }

  #exit(state: ChartState): string[] {
    const timers = delaysOf(state).flatMap((delay) => xmlElement('cancel', { sendid: this.#timer(state, delay) }));
    const inside = [...timers, ...actions(state.exit)];
    return inside.length === 0 ? [] : xmlElement('onexit', {}, inside);
  }

  /** A unique name, used as a delay's id and event. */
  #timer(state: ChartState, delay: string): string {
    return this.#ids.of(`after ${delay} ${state.id}`, `after.${delay}.${state.id}`);
  }

  #actor(id: string): string {
    return this.#ids.of(`invoke ${id}`, id);
  }

  #transition(state: ChartState, transition: ChartTransition): string[] {
    const { kind, event, guard, description } = transition;
    const written = this.#eventOf(state, transition);
    if (written === undefined)
      return [this.#cannot(`${state.id} has a transition on ${JSON.stringify(event)}, which no SCXML event is called`)];
    const { reach, notes } = this.#reach(state, transition);
    const values = {
      ...(kind !== 'always' && { event: written }),
      ...(kind === 'event' && written !== event && { 'synod:event': event }),
      ...(guard !== undefined && { cond: `guard(${quoted(guard)})` }),
      ...(reach.length > 0 && { target: reach.map((id) => this.#ids.of(id)).join(' ') }),
      ...(reach.length > 0 && !transition.reenter && this.#isInner(state, reach) && { type: 'internal' }),
    };
    const wider = kind === 'event' ? prefixMatches(event, this.#events) : [];
    return [
      ...(description === undefined ? [] : [xmlComment(description)]),
      ...(wider.length > 0
        ? [this.#cannot(`${event} in SCXML is taken for ${wider.join(', ')} as well, as its beginning`)]
        : []),
      ...notes,
      ...xmlElement('transition', values, actions(transition.actions)),
    ];
  }

  #eventOf(state: ChartState, { kind, event }: ChartTransition): string | undefined {
    if (kind === 'after') return this.#timer(state, event);
    if (kind === 'always') return '';
    return scxmlEventName(event, { state: (id) => this.#ids.of(id), actor: (id) => this.#actor(id) });
  }

  /**
   * A transition's SCXML targets. SCXML always re-enters on a self-transition, so one without `reenter` becomes
   * targetless or targets the initial child.
   */
  #reach(
    state: ChartState,
    { targets, reenter }: ChartTransition,
  ): { readonly reach: readonly string[]; readonly notes: readonly string[] } {
    if (reenter || targets.length === 0) return { reach: targets, notes: [] };
    const isOwn = targets.length === 1 && targets[0] === state.id;
    if (isOwn && state.kind === 'atomic') return { reach: [], notes: [] };
    if (isOwn && state.kind === 'compound' && state.initial !== undefined) return { reach: [state.initial], notes: [] };
    if (state.kind === 'parallel' && (isOwn || this.#isInner(state, targets)))
      return {
        reach: targets,
        notes: [this.#cannot(`a transition within the parallel state ${state.id} leaves and enters it in SCXML`)],
      };
    return { reach: targets, notes: [] };
  }

  /** Whether all targets are descendants of `state`. */
  #isInner(state: ChartState, targets: readonly string[]): boolean {
    return targets.every((target) => {
      for (let around = this.#parents.get(target); around; around = this.#parents.get(around.id))
        if (around.id === state.id) return true;
      return false;
    });
  }

  #cannot(what: string): string {
    this.#options.onInexpressible?.(what);
    return xmlComment(`Not the same in SCXML: ${what}.`);
  }
}

const actions = (names: readonly string[]): string[] => names.flatMap((name) => xmlElement('synod:action', { name }));

/** A state's distinct delays. */
const delaysOf = ({ kind, transitions }: ChartState): readonly string[] =>
  kind === 'final' ? [] : [...new Set(transitions.flatMap((each) => (each.kind === 'after' ? [each.event] : [])))];

const regionsOf = (state: ChartState): readonly string[] =>
  state.states.flatMap(({ id, kind }) => (kind === 'history' ? [] : [id]));

/** Quotes text as an ECMAScript string literal. */
const quoted = (text: string): string =>
  `'${JSON.stringify(text).slice(1, -1).replaceAll('\\"', '"').replaceAll("'", "\\'")}'`;
