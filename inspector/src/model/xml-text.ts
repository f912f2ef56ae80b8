// Escaping for XML 1.0.

const ENTITIES: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;' };

/** Characters that no XML document may hold, not even escaped. */
const FORBIDDEN = /[^\t\n\r\u{20}-\u{d7ff}\u{e000}-\u{fffd}\u{10000}-\u{10ffff}]/gu;

/** Replaces characters that XML forbids with U+FFFD. */
export const replaceInvalidXml = (text: string): string => text.replace(FORBIDDEN, '\ufffd');

/** Escapes text for element content. */
export const escapeXmlText = (text: string): string =>
  replaceInvalidXml(text).replace(/[&<>"]/g, (character) => ENTITIES[character] ?? character);

/** Escapes text for a double-quoted attribute, preserving line breaks and tabs. */
export const escapeXmlAttribute = (text: string): string =>
  escapeXmlText(text).replace(/[\t\n\r]/g, (character) => `&#${character.charCodeAt(0)};`);
