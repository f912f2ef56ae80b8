/**
 * Likely values for a field, chosen by the words in its name: a default and an alternative.
 * The first match wins, so a `returnDate` is later than a `departDate`. Libraries for this need megabytes of data.
 */
const TEXTS: readonly (readonly [words: RegExp, plain: string, other: string])[] = [
  [/\be? ?mails?\b/, 'ada@example.com', 'alan@example.com'],
  [/\b(urls?|uri|href|links?|website|homepage)\b/, 'https://example.com', 'https://example.org'],
  [/\b(phone|mobile|tel|telephone|fax)\b/, '+41441234567', '+41447654321'],
  [/\b(return|end|until|expiry|check ?out) (date|day)\b/, '2030-01-22', '2030-01-29'],
  [/\b(dates?|day|deadline|due|birthday|dob)\b/, '2030-01-15', '2030-01-16'],
  [/\b(hour|time)\b/, '09:30', '17:00'],
  [/\b(first|given) name\b/, 'Ada', 'Alan'],
  [/\b(last|family|sur) ?name\b/, 'Lovelace', 'Turing'],
  [/\b(user ?name|login|nick ?name|handle)\b/, 'ada', 'alan'],
  [/\bfile ?names?\b|\b(files?|path)\b/, 'notes.txt', 'photo.png'],
  [/\b(names?|author|owner|customer|player)\b/, 'Ada', 'Alan'],
  [/\b(pass ?word|pass ?phrase)\b/, 'Passw0rd!', 'Secret-123'],
  [/\b(zip|postal|post ?code)\b/, '8001', '3011'],
  [/\b(city|town|origin)\b/, 'Zurich', 'Bern'],
  [/\bdestination\b/, 'Bern', 'Basel'],
  [/\bcountry\b/, 'CH', 'DE'],
  [/\b(street|address)\b/, '1 Main Street', '2 Main Street'],
  [/\bcurrency\b/, 'EUR', 'CHF'],
  [/\b(lang|language|locale)\b/, 'en', 'de'],
  [/\bcolou?r\b/, '#336699', '#993366'],
  [/\bcard( number)?\b/, '4242424242424242', '5555555555554444'],
  [/\b(query|search|term|keyword)\b/, 'tea', 'coffee'],
  [/\b(title|subject|headline|label)\b/, 'First title', 'Second title'],
  [/\b(message|text|comment|body|content|notes?|description|reason|prompt)\b/, 'Hello', 'Goodbye'],
];

const NUMBERS: readonly (readonly [words: RegExp, plain: number, other: number])[] = [
  [/\bage\b/, 30, 17],
  [/\byear\b/, 2030, 2031],
  [/\b(amount|price|cost|total|balance|salary)\b/, 100, 250],
];

/** Normalises `departDate`, `depart_date` and `DEPART-DATE` to the same words. */
export const wordsOf = (name: string): string =>
  name
    .replace(/([a-z\d])([A-Z])/g, '$1 $2')
    .replace(/[^a-zA-Z\d]+/g, ' ')
    .trim()
    .toLowerCase();

/** Returns the last name in a path. An array element gets the array's name. */
export const lastFieldName = (path: readonly string[]): string => path.findLast((key) => key !== '*') ?? '';

/** Returns plausible strings for a field name, or none if the name is not recognised. */
export function stringsForName(name: string): readonly string[] {
  const words = wordsOf(name);
  const found = TEXTS.find(([pattern]) => pattern.test(words));
  if (found) return found.slice(1) as string[];
  // A `userId` gets the value `user-1`.
  const id = /^(?:(.+) )?(?:ids?|uuid|key|sku|token)$/.exec(words);
  if (!id) return [];
  const what = (id[1] ?? words).replaceAll(' ', '-');
  return [`${what}-1`, `${what}-2`];
}

/** Varies an id by its index, so that the elements of an array have distinct ids. */
export function varyIdByIndex(name: string, value: unknown, index: number): unknown {
  if (typeof value === 'string') return value.replace(/-1$/, `-${index + 1}`);
  return typeof value === 'number' && /(^|[a-z_])(id|ID|Id)$/.test(name) ? value + index : value;
}

export function numbersForName(name: string): readonly number[] {
  const words = wordsOf(name);
  return (NUMBERS.find(([pattern]) => pattern.test(words)) ?? []).slice(1) as number[];
}
