import { useSignal, useSignalEffect } from '@preact/signals';
import type { ExerciseText } from '@synod/protocol/internal/verify';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { requestPlay } from '../state/connection.ts';
import { exercises, lessonAbout, offeredRequests, playedExercise, playProblem } from '../state/play.ts';
import { playRefusal } from './speed.ts';

/** The idea of the protocol, and the things to try. */
export function LessonPanel() {
  const opened = useSignal<number | undefined>(0);
  useSignalEffect(() => {
    if (playedExercise.value) opened.value = playedExercise.value.index;
  });
  return (
    <section class="lesson" aria-label="Lesson">
      {playProblem.value !== undefined && (
        <p class="lesson-problem bad" role="alert">
          <strong>The run has stopped.</strong> {playProblem.value}
        </p>
      )}
      {lessonAbout.value && <p class="lesson-about">{lessonAbout.value}</p>}
      <h2>Things to try</h2>
      {exercises.value.length === 0 && (
        <p>
          {offeredRequests.value.length > 0 ? 'Make a request on the card of a node. Then kill' : 'Kill'} a node, or
          draw a partition, and see what the others do.
        </p>
      )}
      {exercises.value.map((text, index) => (
        <Exercise
          key={index}
          {...{ text, index }}
          isOpen={opened.value === index}
          toggle={() => (opened.value = opened.value === index ? undefined : index)}
        />
      ))}
    </section>
  );
}

interface ExerciseProps {
  readonly text: ExerciseText;
  readonly index: number;
  readonly isOpen: boolean;
  readonly toggle: () => void;
}

function Exercise({ text: { title, steps, outcome }, index, isOpen, toggle }: ExerciseProps) {
  const host = useRef<HTMLDivElement>(null);
  const progress = playedExercise.value?.index === index ? playedExercise.value : undefined;
  const { done = -1, isSeen = false } = progress ?? {};
  useLayoutEffect(() => {
    const current = host.current?.querySelector('[aria-current]');
    const panel = host.current?.parentElement;
    if (!current || !panel || panel.scrollHeight <= panel.clientHeight) return;
    // Show as much of the exercise as fits, and always its present step.
    for (const part of [host.current, current]) part?.scrollIntoView({ block: 'nearest' });
  }, [done]);
  return (
    <div class="exercise" ref={host}>
      <div class="exercise-head">
        <button type="button" class="exercise-title" aria-expanded={isOpen} onClick={toggle}>
          {title}
        </button>
        <button
          type="button"
          class="exercise-play"
          aria-label={`Show me: ${title}`}
          title={playRefusal.value ?? 'Start over, and play these steps'}
          disabled={playRefusal.value !== undefined}
          onClick={() => requestPlay({ play: 'exercise', index })}
        >
          Show me
        </button>
      </div>
      {isOpen && (
        <>
          <ol>
            {steps.map((step, at) => (
              <li key={at} class={at < done ? 'done' : undefined} aria-current={at === done ? 'step' : undefined}>
                {step}
              </li>
            ))}
          </ol>
          <p
            class={isSeen ? 'exercise-outcome seen' : 'exercise-outcome'}
            aria-current={done === steps.length ? 'step' : undefined}
            aria-live="polite"
          >
            <strong>{isSeen ? '✓ It happened:' : 'Expect:'}</strong> {outcome}
          </p>
        </>
      )}
    </div>
  );
}
