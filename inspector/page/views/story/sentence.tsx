import { type Line, restOf } from '../../../src/pure/narrator/lines.ts';

/** The sentence of a line, with its actor in bold. */
export function Sentence({ line }: { line: Line }) {
  return (
    <>
      {line.who !== '' && <strong>{line.who} </strong>}
      {restOf(line)}
    </>
  );
}

/** The sections that a line cites, as links where their paper is known. */
export function Sources({ line: { sources = [] } }: { line: Line }) {
  return (
    <>
      {sources.map(({ text, url }) => (
        <span key={text} class="cited">
          {' '}
          {url === undefined ? (
            text
          ) : (
            <a href={url} target="_blank" rel="noreferrer">
              {text}
            </a>
          )}
        </span>
      ))}
    </>
  );
}
