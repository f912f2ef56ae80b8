import type { Chart } from '@synod/protocol';
import type { GuardOutcome, TransitionRef } from '@synod/statechart/internal';
import {
  type CountsByTransition,
  HEAT_LEVELS,
  heatLevel,
  type RunningTimers,
  transitionCount,
} from '../../src/model/system/activity.ts';

/** How long a taken transition stays highlighted. */
export const HIGHLIGHT_MS = 700;

/** Shows an actor's activity on a rendered chart by updating only the CSS classes that change. */
export class LiveChart {
  readonly #states = new Map<string, Element[]>();
  readonly #byRef = new Map<TransitionRef, Element[]>();
  readonly #refs: readonly (readonly [element: Element, refs: readonly TransitionRef[]])[];
  #active: readonly string[] = [];
  #taken: readonly Element[] = [];
  #verdicts: readonly Element[] = [];
  #heat = new Map<Element, number>();
  /** The countdown rings, each with its timer id. */
  #rings: readonly (readonly [ring: SVGElement, id: string])[] = [];

  constructor(host: Element) {
    for (const element of host.querySelectorAll('[data-state]'))
      add(this.#states, element.getAttribute('data-state') ?? '', element);
    this.#refs = [...host.querySelectorAll('[data-refs]')].map((element) => {
      const refs = (element.getAttribute('data-refs') ?? '').split('\n');
      for (const ref of refs) add(this.#byRef, ref, element);
      return [element, refs] as const;
    });
  }

  activate(ids: readonly string[]): void {
    for (const id of this.#active) if (!ids.includes(id)) this.#toggle(id, false);
    for (const id of ids) if (!this.#active.includes(id)) this.#toggle(id, true);
    this.#active = ids;
  }

  /** Highlights these transitions until the next call. */
  showTaken(refs: readonly TransitionRef[]): void {
    for (const element of this.#taken) element.classList.remove('taken');
    this.#taken = refs.flatMap((ref) => this.#byRef.get(ref) ?? []);
    for (const element of this.#taken) element.classList.add('taken');
  }

  /** Marks the transitions whose guards refused an event. */
  showBlocked(blocked: readonly TransitionRef[]): void {
    for (const [element, refs] of this.#refs)
      element.classList.toggle(
        'blocked',
        refs.some((ref) => blocked.includes(ref)),
      );
  }

  /** Marks transitions as passed or refused by their guard's overall result. */
  showGuards(outcomes: readonly GuardOutcome[]): void {
    for (const element of this.#verdicts) element.classList.remove('refused', 'passed');
    // Keep each transition's last outcome. A guard's overall result is listed after those of its conditions, and a
    // step may evaluate a guard several times.
    const last = new Map(outcomes.map(({ transition, outcome }) => [transition, outcome]));
    const marked: Element[] = [];
    for (const [ref, outcome] of last)
      for (const element of this.#byRef.get(ref) ?? []) {
        if (!element.classList.contains('row')) continue;
        element.classList.add(outcome ? 'passed' : 'refused');
        marked.push(element);
      }
    this.#verdicts = marked;
  }

  /** Colours transitions by how often they were taken. Without `counts`, clears the colours. */
  showHeat(chart: Chart, counts: CountsByTransition | undefined): void {
    const most = counts ? Math.max(0, ...counts) : 0;
    for (const [element, refs] of this.#refs) {
      const count = counts ? Math.max(0, ...refs.map((ref) => transitionCount(chart, counts, ref))) : 0;
      const shade = heatLevel(count, most);
      const before = this.#heat.get(element) ?? 0;
      if (shade === before) continue;
      if (before > 0) element.classList.remove(`heat-${before}`);
      if (shade > 0) element.classList.add(`heat-${shade}`);
      this.#heat.set(element, shade);
    }
  }

  /** Shows a countdown ring at each running timer's transition. Returns whether there are any. */
  showTimers(timers: RunningTimers): boolean {
    const ids = Object.keys(timers);
    const rings: [SVGElement, string][] = [];
    for (const [element, refs] of this.#refs) {
      const ring = element.querySelector<SVGElement>(':scope > .ring');
      if (!ring) continue;
      const id = ids.find((each) => refs.some((ref) => ref.includes(`#${each}[`)));
      element.classList.toggle('running', id !== undefined);
      if (id !== undefined) rings.push([ring, id]);
    }
    this.#rings = rings;
    return rings.length > 0;
  }

  /** Updates the rings to the time remaining at `now`, on the node's clock. */
  countDown(timers: RunningTimers, now: number): void {
    for (const [ring, id] of this.#rings) {
      const timer = timers[id];
      if (!timer) continue;
      const left = timer.delayMs > 0 ? 1 - (now - timer.setAt) / timer.delayMs : 0;
      ring.style.strokeDashoffset = String(1 - Math.max(0, Math.min(1, left)));
    }
  }

  #toggle(id: string, on: boolean): void {
    for (const element of this.#states.get(id) ?? []) element.classList.toggle('active', on);
  }
}

function add(map: Map<string, Element[]>, key: string, element: Element): void {
  const known = map.get(key);
  if (known) known.push(element);
  else map.set(key, [element]);
}

export const HEAT_CLASSES: readonly string[] = Array.from({ length: HEAT_LEVELS }, (_, index) => `heat-${index + 1}`);
