import { useData, withBase } from 'vitepress';
import { computed, defineComponent, h, onUnmounted, type PropType, ref, type VNode } from 'vue';
import type { Playback, PlaybackActor, PlaybackMoment } from './playback.ts';

/** How many records the diagram shows at a time. */
const VISIBLE_RECORDS = 50;

/** How long a line is shown while the run plays, in milliseconds. */
const readingTime = ({ text }: PlaybackMoment): number => 900 + 20 * Math.min(text.length, 120);

/** The playback position, and whether the run is playing. */
function usePlace(moments: readonly PlaybackMoment[]) {
  const last = moments.length - 1;
  const place = ref(0);
  const isPlaying = ref(false);
  let timer: ReturnType<typeof setTimeout> | undefined;
  function go(to: number, plays = false): void {
    clearTimeout(timer);
    place.value = Math.max(0, Math.min(last, to));
    isPlaying.value = plays && place.value < last;
    if (isPlaying.value)
      timer = setTimeout(go, readingTime(moments[place.value] as PlaybackMoment), place.value + 1, true);
  }
  onUnmounted(() => clearTimeout(timer));
  const toggle = () => (isPlaying.value ? go(place.value) : go((place.value + 1) % moments.length, true));
  return { place, last, isPlaying, go, toggle };
}

const enlarge = ({ target }: Event) =>
  document.fullscreenElement ? document.exitFullscreen() : (target as Element).closest('.run')?.requestFullscreen();

function controls({ place, last, isPlaying, go, toggle }: ReturnType<typeof usePlace>, endsBadly: boolean): VNode {
  // A button that is `disabled` would lose the focus.
  const button = (text: string, to: number) =>
    h(
      'button',
      { type: 'button', 'aria-disabled': to < 0 || to > last || to === place.value, onClick: () => go(to) },
      text,
    );
  return h('div', { class: 'run-controls' }, [
    h('button', { type: 'button', class: 'run-play', onClick: toggle }, isPlaying.value ? 'Pause' : 'Play'),
    button('Back', place.value - 1),
    button('Step', place.value + 1),
    endsBadly && button('Why', last),
    h('input', {
      ...{ type: 'range', 'aria-label': 'Moment of the run', min: 0, max: last, value: place.value },
      onInput: ({ target }: Event) => go((target as HTMLInputElement).valueAsNumber),
    }),
    document.fullscreenEnabled &&
      h('button', { type: 'button', class: 'run-large', onClick: enlarge }, [
        h('span', { class: 'run-enter' }, 'Full screen'),
        h('span', { class: 'run-exit' }, 'Exit full screen'),
      ]),
  ]);
}

const narrator = ({ when, tone, text, alarm, detail }: PlaybackMoment): VNode =>
  h('div', { class: ['run-narrator', tone], role: 'status', tabindex: 0 }, [
    h('span', { class: 'run-when' }, when),
    h('span', { class: 'run-line' }, [text, alarm].filter(Boolean).join(' ')),
    detail && h('span', { class: 'run-detail' }, ` ${detail}`),
  ]);

/** A node's first actor is labelled with the node's name, as in the narration; further actors use their address. */
const nameOf = (actor: PlaybackActor, all: readonly PlaybackActor[]): string =>
  all.find(({ node }) => node === actor.node) === actor ? actor.node : actor.address;

/** Scrolls the selected actor into view: on a phone, the row is wider than the screen. */
function revealPressed({ el }: VNode): void {
  const row = el as HTMLElement;
  const pressed = row.querySelector('[aria-pressed="true"]')?.getBoundingClientRect();
  const bounds = row.getBoundingClientRect();
  if (pressed && (pressed.left < bounds.left || pressed.right > bounds.right))
    row.scrollBy(pressed.left - bounds.left - 12, 0);
}

/**
 * Sets `data-drawn` once the chart has an SVG. Layout is asynchronous, and the element fires no event when it is done.
 */
function markWhenDrawn({ el }: VNode): void {
  const chart = el as HTMLElement;
  const observer = new MutationObserver(() => chart.shadowRoot?.querySelector('svg') && mark());
  function mark(): void {
    chart.dataset.drawn = '';
    observer.disconnect();
  }
  chart.addEventListener('error', mark);
  if (chart.shadowRoot) observer.observe(chart.shadowRoot, { childList: true, subtree: true });
}

/** Plays a run on the inspector's elements: the chart of the actor that takes a step, beside the space–time diagram. */
export const Player = defineComponent({
  props: { playback: { type: Object as PropType<Playback>, required: true } },
  setup({ playback: { unit, charts, lines, moments } }) {
    const { isDark } = useData();
    const at = usePlace(moments);
    const moment = computed(() => moments[at.place.value] as PlaybackMoment);
    // The visible range moves by half its size at a time, so that most steps do not scroll the diagram.
    const first = computed(() => (Math.floor(moment.value.cursor / (VISIBLE_RECORDS / 2)) - 1) * (VISIBLE_RECORDS / 2));
    const closeUp = computed(() => {
      const from = Math.max(0, Math.min(first.value, lines.length - VISIBLE_RECORDS));
      return [from, Math.min(from + VISIBLE_RECORDS, lines.length) - 1];
    });
    const chosen = ref<{ readonly address: string; readonly place: number }>();
    const shown = computed(() => {
      const address = chosen.value?.place === at.place.value ? chosen.value.address : moment.value.acting;
      return moment.value.actors.find((actor) => actor.address === address);
    });
    const choose = ({ address }: PlaybackActor): void => {
      at.go(at.place.value);
      chosen.value = { address, place: at.place.value };
    };
    const chip = (actor: PlaybackActor) =>
      h(
        'button',
        {
          ...{ type: 'button', title: `Show the chart of ${actor.address}`, 'aria-pressed': actor === shown.value },
          ...{ class: { down: actor.value === undefined }, onClick: () => choose(actor) },
        },
        [h('b', nameOf(actor, moment.value.actors)), ` ${actor.words}`],
      );
    const seek = ({ detail }: CustomEvent<number>) => at.go(moments.findLastIndex(({ cursor }) => cursor <= detail));
    return () => {
      const theme = isDark.value ? 'dark' : 'light';
      // Each chart is laid out once, and stays hidden until it is needed.
      const drawn = charts.map((chart) => {
        const actor = shown.value?.chart === chart.id ? shown.value : undefined;
        return h('synod-chart', {
          ...{ '^elk-worker-url': withBase('/algorithms/elements/elk-worker.min.js'), detail: 'compact', theme, chart },
          ...{ value: actor?.value, taken: actor?.taken, class: { waits: !actor }, onVnodeMounted: markWhenDrawn },
        });
      });
      return h('div', { class: 'run-player' }, [
        controls(at, moments.at(-1)?.tone === 'violation'),
        narrator(moment.value),
        h(
          'div',
          { class: 'run-actors', role: 'group', 'aria-label': 'Actors', onVnodeUpdated: revealPressed },
          moment.value.actors.map(chip),
        ),
        h('div', { class: 'run-charts' }, drawn),
        h('synod-spacetime', {
          theme,
          unit,
          axis: 'order',
          lines,
          cursor: moment.value.cursor,
          closeUp: closeUp.value,
          onSeek: seek,
        }),
      ]);
    };
  },
});
