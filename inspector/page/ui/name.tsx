import { nameParts, wrappingParts } from './name-parts.ts';

/** Names up to this length fit wherever they are shown. */
const SHORT = 5;

/** A name on one line. If it does not fit, it keeps what distinguishes it from the names that it is `among`. */
export function Name({ text, among }: { text: string; among: readonly string[] }) {
  if (text.length <= SHORT) return <>{text}</>;
  const parts = nameParts(text, among);
  return (
    <span class="short-name" title={text}>
      {parts.map((part, at) => {
        // An earlier part shrinks before a later one. A part stays whole if an ellipsis would save no space.
        const shrinking = { minInlineSize: `calc(${part.kept}ch + 1em)`, flexShrink: 1e5 ** Math.max(0, 3 - at) };
        return (
          <span key={at} style={part.text.length > part.kept + 3 ? shrinking : undefined}>
            {part.text}
          </span>
        );
      })}
    </span>
  );
}

/** A text whose names wrap between their words. */
export const Wrapped = ({ text }: { text: string }) => (
  <>{wrappingParts(text).map((part, at) => [at > 0 && <wbr key={at} />, part])}</>
);
