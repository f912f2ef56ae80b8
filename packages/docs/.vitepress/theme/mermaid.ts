import { useData, withBase } from 'vitepress';
import { defineComponent, h, onMounted, onUnmounted, ref, watch } from 'vue';

interface Library {
  initialize(options: object): void;
  render(id: string, source: string): Promise<{ svg: string }>;
}

let library: Promise<Library> | undefined;
let drawn = 0;

const load = (): Promise<Library> =>
  new Promise((resolve, reject) => {
    const onload = () => resolve(Reflect.get(window, 'mermaid'));
    const script = { src: withBase('/mermaid.js'), onload, onerror: reject };
    document.head.append(Object.assign(document.createElement('script'), script));
  });

/** A diagram. Mermaid is large, so it is loaded when the first diagram comes into view; until then the source shows. */
export const Mermaid = defineComponent({
  props: { source: { type: String, required: true } },
  setup(props) {
    const { isDark } = useData();
    const element = ref<Element>();
    const svg = ref('');
    const isSeen = ref(false);
    const source = decodeURIComponent(props.source);
    let observer: IntersectionObserver | undefined;
    onMounted(() => {
      observer = new IntersectionObserver((entries) => {
        isSeen.value ||= entries.some((entry) => entry.isIntersecting);
      });
      if (element.value) observer.observe(element.value);
    });
    onUnmounted(() => observer?.disconnect());
    watch([isSeen, isDark], async () => {
      if (!isSeen.value) return;
      library ??= load();
      const mermaid = await library;
      const size = { useMaxWidth: false };
      const theme = isDark.value ? 'dark' : 'neutral';
      mermaid.initialize({ startOnLoad: false, theme, fontSize: 13, state: size, sequence: size, flowchart: size });
      svg.value = (await mermaid.render(`diagram-${drawn++}`, source)).svg;
    });
    const isWhole = ref(true);
    const toggle = () => {
      isWhole.value = !isWhole.value;
    };
    const drawing = () => [
      h('button', { type: 'button', onClick: toggle }, isWhole.value ? 'Show at full size' : 'Fit to the page'),
      h('div', { class: { whole: isWhole.value }, tabindex: 0, innerHTML: svg.value }),
    ];
    return () => h('div', { ref: element, class: 'diagram' }, svg.value ? drawing() : h('pre', source));
  },
});
