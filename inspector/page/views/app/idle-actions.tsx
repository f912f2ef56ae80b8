import { idleSentences } from '../../../src/model/app/idle-actions.ts';
import type { AppEvent } from '../../../src/model/app/log.ts';
import { idleRaisedOf, idleRaisedText } from '../../../src/model/app/outcome.ts';

const sentencesOf = (event: AppEvent): readonly string[] => [
  ...(event.idleActions ?? []).map(idleSentences),
  ...idleRaisedOf(event).map(idleRaisedText),
];

/** Explains the actions and raised events of a step that had no effect. */
export function IdleActions({ event }: { event: AppEvent }) {
  const sentences = sentencesOf(event);
  return sentences.length > 0 ? (
    <div class="outcome-card outcome-ignored" role="note">
      {sentences.map((text, at) => (
        <p key={at}>{text}</p>
      ))}
    </div>
  ) : null;
}

/** Marks the row of such a step, whose outcome may be cut off. */
export function IdleMark({ event }: { event: AppEvent }) {
  return sentencesOf(event).length > 0 ? (
    <span class="event-idle" role="img" aria-label="An action had no effect">
      !
    </span>
  ) : null;
}
