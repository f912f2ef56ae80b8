import type * as Elements from '@synod/inspector/elements';
import { withBase } from 'vitepress';
import { defineComponent, h, onMounted, onUnmounted, ref, shallowRef } from 'vue';
import type { Playback } from './playback.ts';
import { Player } from './player.ts';

async function load(name: string): Promise<Playback> {
  const [elements, response] = await Promise.all([
    import(/* @vite-ignore */ withBase('/algorithms/elements/index.js')) as Promise<typeof Elements>,
    fetch(withBase(`/algorithms/${name}.json`)),
  ]);
  if (!response.ok) throw new Error(`the server responded with ${response.status}`);
  elements.defineSynodElements();
  return (await response.json()) as Playback;
}

/**
 * A run in a page; `../runs.ts` describes its attributes. It reserves its height, and loads when it comes near the
 * screen.
 */
export const RunFigure = defineComponent({
  // The other attributes are for the build.
  inheritAttrs: false,
  props: { name: { type: String, required: true }, of: { type: String, required: true }, violates: String },
  setup(props) {
    const figure = ref<HTMLElement>();
    const playback = shallowRef<Playback>();
    const waiting = ref('Loading the run …');
    let observer: IntersectionObserver | undefined;
    const arrive: IntersectionObserverCallback = async (entries) => {
      if (!entries.some(({ isIntersecting }) => isIntersecting)) return;
      observer?.disconnect();
      try {
        playback.value = await load(props.name);
      } catch (error) {
        waiting.value = `The run cannot be loaded (${(error as Error).message}). Reload the page, or use the command below.`;
      }
    };
    onMounted(() => {
      observer = new IntersectionObserver(arrive, { rootMargin: '200px' });
      if (figure.value) observer.observe(figure.value);
    });
    onUnmounted(() => observer?.disconnect());
    return () =>
      h('figure', { ref: figure, id: `run-${props.name}`, class: 'run' }, [
        playback.value ? h(Player, { playback: playback.value }) : h('div', { class: 'run-waiting' }, waiting.value),
        h('figcaption', [
          props.of.startsWith('inspect')
            ? 'Choose other steps: '
            : props.violates
              ? 'Find it yourself: '
              : 'Run it yourself: ',
          h('code', `npx synod ${props.of}`),
        ]),
      ]);
  },
});
