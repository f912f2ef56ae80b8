import { Storyteller } from '@synod/inspector';
import { formatStateValue } from '@synod/inspector/chart';
import type { Recording, StoryLine } from '@synod/inspector/internal';
import { type Chart, encodeTrace, type TraceRecord } from '@synod/protocol';
import { VIEWER_LIMITS } from '@synod/protocol/internal/trace';
import type { StateValue } from 'xstate';
import type { Playback, PlaybackActor, PlaybackMoment } from './components/playback.ts';

/** Converts a run to the player's format: one moment per narration line, plus one for the violation. */
export function playbackOf(records: readonly TraceRecord[], { unit = 'ms', verdict, verdicts }: Recording): Playback {
  const teller = new Storyteller(unit);
  for (const record of records) teller.add(record);
  const { lines, why } = teller.tell(verdicts);
  const tracker = new ActorTracker(records);
  const begun = records.findIndex(({ type }) => type === 'transition');
  const isStart = ({ record }: StoryLine): boolean => record < begun;
  const text = lines.flatMap((line) => (isStart(line) ? [line.text] : [])).join(' ');
  const later = lines.filter((line) => !isStart(line));
  const moments: PlaybackMoment[] = [
    {
      when: 'start',
      tone: 'plain',
      text,
      ...tracker.upTo(records.findLastIndex(({ type }, at) => type === 'spawn' && at < begun) + 1),
    },
    ...later.map(({ record, ...line }, at) => ({ ...line, ...tracker.after(record, later[at + 1]?.record) })),
  ];
  // Fall back to the checker's verdict, because the narrator cannot explain some infinite runs.
  const explanation =
    why ?? verdict?.replace(/ violated, (.)/, (_, first: string) => ` is violated. ${first.toUpperCase()}`);
  const [, broken, detail = ''] = /^(.*? is violated\.) (.*)$/.exec(explanation ?? '') ?? [];
  if (broken) moments.push({ when: 'why', tone: 'violation', text: broken, detail, ...tracker.upTo(records.length) });
  return { unit, charts: tracker.charts, lines: records.map((record) => encodeTrace(record, VIEWER_LIMITS)), moments };
}

/** Puts the notes of a page before the narrator's lines. */
export function withNotes(playback: Playback, notes: string, why?: string): Playback {
  const byStep = new Map<string, string>();
  for (const [, steps = '', note = ''] of notes.matchAll(/(\d[\d ]*): ([^|]+)/g))
    for (const step of steps.split(' ')) byStep.set(`step ${step}`, note.trim());
  const moments = playback.moments.map((moment) => {
    if (why && moment.tone === 'violation') return { ...moment, detail: why };
    const text = byStep.get(moment.when);
    return text && byStep.delete(moment.when) ? { ...moment, text, detail: moment.text } : moment;
  });
  if (byStep.size > 0) throw new Error(`A note is for ${[...byStep.keys()].join(', ')}, which the run does not have.`);
  return { ...playback, moments };
}

/** Tracks the state of each actor while advancing through the records. */
class ActorTracker {
  readonly charts: Chart[] = [];
  readonly #records: readonly TraceRecord[];
  readonly #actors = new Map<string, PlaybackActor>();
  #cursor = 0;
  #acting: string | undefined;

  constructor(records: readonly TraceRecord[]) {
    this.#records = records;
  }

  /** Advances to the end of the step that contains record `index`, so that the step's sent messages are shown too. */
  after(index: number, next = this.#records.length) {
    const { node, at } = this.#records[index] as TraceRecord;
    const isPart = (record?: TraceRecord) => record?.node === node && record.at === at && record.type !== 'deliver';
    let end = index + 1;
    while (end < next && isPart(this.#records[end])) end++;
    return this.upTo(end);
  }

  upTo(cursor: number): Pick<PlaybackMoment, 'cursor' | 'actors' | 'acting'> {
    for (const [address, actor] of this.#actors) this.#actors.set(address, { ...actor, taken: [] });
    for (; this.#cursor < cursor; this.#cursor++) this.#take(this.#records[this.#cursor] as TraceRecord);
    const actors = [...this.#actors.values()];
    return { cursor: this.#cursor, actors, acting: this.#acting ?? actors[0]?.address ?? '' };
  }

  #take(record: TraceRecord): void {
    if (record.type === 'spawn') {
      const { actor: address, node, chart, state } = record;
      if (!this.charts.some(({ id }) => id === chart.id)) this.charts.push(chart);
      this.#actors.set(address, { address, node, chart: chart.id, taken: [], ...labelledState(state) });
    } else if (record.type === 'transition') {
      const actor = this.#actors.get(record.actor) as PlaybackActor;
      this.#actors.set(record.actor, { ...actor, taken: record.transitions, ...labelledState(record.state) });
      this.#acting = record.actor;
    } else if (record.type === 'crash')
      for (const { value: _, ...actor } of this.#actors.values())
        if (actor.node === record.node) this.#actors.set(actor.address, { ...actor, words: 'down' });
  }
}

/** A state value with its label. A long label keeps only the innermost state names. */
function labelledState(state: unknown): Pick<PlaybackActor, 'value' | 'words'> {
  const words = formatStateValue(state);
  return { value: state as StateValue, words: words.length > 24 ? words.replaceAll(/\w+ · /g, '') : words };
}
