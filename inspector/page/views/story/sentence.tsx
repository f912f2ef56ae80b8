import { type NarratedLine, sentenceWithoutSubject } from '../../../src/model/narrator/lines.ts';

/** The sentence of a line, with its actor in bold. */
export function StorySentence({ line }: { line: NarratedLine }) {
  return (
    <>
      {line.who !== '' && <strong>{line.who} </strong>}
      {sentenceWithoutSubject(line)}
    </>
  );
}

/** The paper sections that a line cites, linked if their URL is known. */
export function Citations({ line: { sources = [] } }: { line: NarratedLine }) {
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
