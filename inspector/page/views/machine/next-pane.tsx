import { useSignal } from '@preact/signals';
import type { MachineChoice, MachinePageState, ValueSample } from '../../../src/model/system/machine-page.ts';
import { drafts, request, take } from './connection.ts';

/** Lists every possible step, including those whose transitions the chart does not draw. */
export const NextPane = ({ state: { view, input, selected } }: { state: MachinePageState }) => (
  <section class="machine-pane machine-next" aria-label="Next steps">
    <header>
      <h2>Next</h2>
      <span class="empty">You can edit the payloads, as JSON.</span>
    </header>
    <div class="machine-list">
      {view?.choices.map((choice) => (
        <Choice key={choice.id} choice={choice} />
      ))}
      {view?.choices.length === 0 && <p class="empty">No step is possible.</p>}
      {view && view.inputs.length > 0 && <Input key={`${selected.id} ${input}`} samples={view.inputs} input={input} />}
    </div>
  </section>
);

function Choice({ choice }: { choice: MachineChoice }) {
  const { id, label, samples } = choice;
  const draft = drafts.value.get(id);
  const edit = (sample: ValueSample) => (drafts.value = new Map(drafts.value).set(id, sample));
  const isRefused = !draft && samples[0]?.isRefused === true;
  return <ValueForm {...{ label, samples, isRefused, edit }} shown={draft ?? samples[0]} submit={() => take(choice)} />;
}

function Input({ samples, input }: { samples: readonly ValueSample[]; input: MachinePageState['input'] }) {
  const given = typeof input === 'string' ? { value: input, preview: input } : samples[input ?? 0];
  const draft = useSignal<ValueSample | undefined>(undefined);
  const shown = draft.value ?? given;
  const submit = () => request({ type: 'restart', input: shown?.value });
  return (
    <ValueForm label="Restart with input" {...{ samples, shown, submit }} edit={(sample) => (draft.value = sample)} />
  );
}

interface FormProps {
  readonly label: string;
  readonly samples: readonly ValueSample[];
  readonly shown: ValueSample | undefined;
  readonly isRefused?: boolean;
  edit(sample: ValueSample): void;
  submit(): void;
}

function ValueForm({ label, samples, shown, isRefused, edit, submit }: FormProps) {
  const next = samples[(samples.findIndex(({ value }) => value === shown?.value) + 1) % samples.length];
  return (
    <form
      class="next-step"
      onSubmit={(event) => {
        event.preventDefault();
        submit();
      }}
    >
      <button
        type="submit"
        class={isRefused ? 'refused' : ''}
        title={isRefused ? `A guard refuses ${label} now.` : label}
      >
        {label}
      </button>
      {shown?.value !== undefined && (
        <input
          aria-label={`Value for ${label}`}
          title={shown.preview}
          spellcheck={false}
          // A sample that JSON cannot hold can be replaced, but not edited.
          value={typeof shown.value === 'string' ? shown.value : ''}
          placeholder={typeof shown.value === 'string' ? 'no payload' : shown.preview}
          onInput={({ currentTarget: { value } }) => edit({ value, preview: value })}
        />
      )}
      {samples.length > 1 && next && (
        <button type="button" aria-label={`Next sample for ${label}`} title="Next sample" onClick={() => edit(next)}>
          ↻
        </button>
      )}
    </form>
  );
}
