import type { Chart } from '@synod/protocol';
import type { GuardOutcome, TransitionRef } from '@synod/statechart/internal';
import {
  type CountsByTransition,
  HEAT_LEVELS,
  heatLevel,
  type RunningTimers,
  transitionCount,
} from '../../src/model/system/activity.ts';
import { onEachAnimationFrame } from './frames.ts';

/** How long a taken transition stays highlighted. */
const HIGHLIGHT_MS = 700;

/** Shows an actor's activity on a rendered chart by updating only the CSS classes that change. */
export class LiveChart {
  readonly #states: readonly SVGElement[];
  /** The elements that stand for transitions. */
  readonly #parts: readonly (readonly [element: Element, refs: readonly TransitionRef[]])[];
  #highlightTimer: ReturnType<typeof setTimeout> | undefined;

  constructor(host: Element) {
    this.#states = [...host.querySelectorAll<SVGElement>('[data-state], [data-child]')];
    const parts = [...host.querySelectorAll<SVGElement>('[data-refs]')];
    this.#parts = parts.map((element) => [element, element.dataset.refs?.split('\n') ?? []]);
  }

  activate(ids: readonly string[]): void {
    for (const { classList, dataset } of this.#states)
      classList.toggle('active', ids.includes(dataset.state ?? dataset.child ?? ''));
  }

  /** Highlights these transitions until the next call. */
  showTaken(refs: readonly TransitionRef[]): void {
    clearTimeout(this.#highlightTimer);
    this.#mark('taken', (ref) => refs.includes(ref));
  }

  /** Highlights these transitions briefly. */
  flashTaken(refs: readonly TransitionRef[]): void {
    this.showTaken(refs);
    this.#highlightTimer = setTimeout(() => this.showTaken([]), HIGHLIGHT_MS);
  }

  /** Marks the transitions whose guards refused an event. */
  showBlocked(refs: readonly TransitionRef[]): void {
    this.#mark('blocked', (ref) => refs.includes(ref));
  }

  /** Marks transitions as passed or refused by their guard's overall result. */
  showGuards(outcomes: readonly GuardOutcome[]): void {
    // Keep each transition's last outcome. A guard's overall result is listed after those of its conditions, and a
    // step may evaluate a guard several times.
    const last = new Map(outcomes.map(({ transition, outcome }) => [transition, outcome]));
    const rows = this.#parts.filter(([element]) => element.classList.contains('row'));
    this.#mark('passed', (ref) => last.get(ref) === true, rows);
    this.#mark('refused', (ref) => last.get(ref) === false, rows);
  }

  /** Colours transitions by how often they were taken. Without `counts`, clears the colours. */
  showHeat(chart: Chart, counts: CountsByTransition = []): void {
    const most = Math.max(0, ...counts);
    for (const [element, refs] of this.#parts) {
      const level = heatLevel(Math.max(...refs.map((ref) => transitionCount(chart, counts, ref))), most);
      for (const [at, name] of HEAT_CLASSES.entries()) element.classList.toggle(name, at + 1 === level);
    }
  }

  /**
   * Shows a countdown ring at each running timer's transition. `now` reads the node's clock.
   * If rings are animated, returns a function that stops them.
   */
  showTimers(timers: RunningTimers, now: () => number, isAnimated = true): (() => void) | undefined {
    const rings = this.#parts.flatMap(([element, refs]) => {
      const ring = element.querySelector<SVGElement>(':scope > .ring');
      if (!ring) return [];
      const [, timer] = Object.entries(timers).find(([id]) => refs.some((ref) => ref.includes(`#${id}[`))) ?? [];
      element.classList.toggle('running', timer !== undefined);
      return timer ? { ...timer, ring } : [];
    });
    const draw = (): void => {
      for (const { ring, setAt, delayMs } of rings) {
        const elapsed = delayMs > 0 ? (now() - setAt) / delayMs : 1;
        ring.style.strokeDashoffset = String(Math.max(0, Math.min(1, elapsed)));
      }
    };
    draw();
    return isAnimated && rings.length > 0 ? onEachAnimationFrame(draw) : undefined;
  }

  #mark(name: string, isMarked: (ref: TransitionRef) => boolean, parts = this.#parts): void {
    for (const [element, refs] of parts) element.classList.toggle(name, refs.some(isMarked));
  }
}

export const HEAT_CLASSES: readonly string[] = Array.from({ length: HEAT_LEVELS }, (_, index) => `heat-${index + 1}`);
