const ADDRESS = String.raw`(\S+@[^\s,]+)`;
/** A message and its fields, as the checker and the simulator write them: `RequestVote{term:1}`. */
const MESSAGE = String.raw`([^\s{]+)(\{.*\})?`;
const RECEIVES = new RegExp(`^${ADDRESS} receives ${MESSAGE} from ${ADDRESS}$`);
const TRAVELS = new RegExp(`^${MESSAGE} from ${ADDRESS} to ${ADDRESS}(?: is lost)?$`);
const TAKES = new RegExp(`^${ADDRESS} takes ${MESSAGE}$`);

/** The label of a choice, which is the same whether its message is delivered or lost: `n1 → n2 RequestVote, term 1`. */
export function choiceLabel(text: string): string {
  const received = RECEIVES.exec(text);
  if (received) return route(received[4], received[1], received[2], received[3]);
  const sent = TRAVELS.exec(text);
  if (sent) return route(sent[3], sent[4], sent[1], sent[2]);
  const taken = TAKES.exec(text);
  return taken ? `${nodeOf(taken[1])}: ${taken[2]}${fieldsOf(taken[3])}` : text;
}

const nodeOf = (address = ''): string => address.slice(address.lastIndexOf('@') + 1);

const route = (from?: string, to?: string, type?: string, fields?: string): string =>
  `${nodeOf(from)} → ${nodeOf(to)} ${type}${fieldsOf(fields)}`;

/** Formats all fields, since two messages may differ in any of them. A term or ballot comes first. */
function fieldsOf(fields = '{}'): string {
  const parts: string[] = [''];
  let depth = 0;
  for (const sign of fields.slice(1, -1)) {
    depth += '{['.includes(sign) ? 1 : '}]'.includes(sign) ? -1 : 0;
    if (sign === ',' && depth === 0) parts.push('');
    else parts[parts.length - 1] += sign;
  }
  const rank = (part: string) => (/^(term|ballot|round|view):/.test(part) ? 0 : 1);
  const sorted = parts.filter(Boolean).sort((a, b) => rank(a) - rank(b));
  return sorted.map((part) => `, ${part.replace(':', ' ')}`).join('');
}
