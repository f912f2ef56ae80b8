import { type OptionalPart, timelinePart, toolsPart } from '../../state/app-layout.ts';

/** The buttons that show and hide the optional parts of a running app's page. */
export const PartSwitches = () => (
  <>
    <Switch part={timelinePart} text="Timeline" title="The states of all actors over time, playback and bookmarks" />
    <Switch part={toolsPart} text="More tools" title="Filters, searches, heat, images, files, keys and the theme" />
  </>
);

function Switch({ part, text, title }: { part: OptionalPart; text: string; title: string }) {
  const isShown = part.isShown();
  return (
    <button type="button" class="part-switch" aria-pressed={isShown} title={title} onClick={() => part.show(!isShown)}>
      {text}
    </button>
  );
}
