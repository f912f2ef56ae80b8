import { useId } from 'preact/hooks';
import type { ValueSample } from '../../../src/model/system/machine-page.ts';
import { notice } from '../../state/store.ts';

const ROWS = { least: 2, most: 8 };

interface EditorProps {
  readonly label: string;
  readonly samples: readonly ValueSample[];
  readonly shown: ValueSample | undefined;
  readonly problem: string | undefined;
  /** Undefined discards the user's text. */
  edit(sample: ValueSample | undefined): void;
}

/** Edits a payload or an input, inside the form that sends it. */
export function ValueEditor({ label, samples, shown, problem, edit }: EditorProps) {
  const problemId = useId();
  const at = samples.findIndex(({ value }) => value === shown?.value);
  // A sample that JSON cannot hold can be replaced, but not edited.
  const written = typeof shown?.value === 'string' ? shown.value : '';
  const text = shown?.isTyped ? written : indented(written);
  const change = (sample: ValueSample | undefined) => {
    // The notice may be about the previous value.
    notice.value = undefined;
    edit(sample);
  };
  return (
    <div class="value-editor">
      <textarea
        aria-label={`Value for ${label}`}
        aria-invalid={problem !== undefined}
        aria-describedby={problemId}
        spellcheck={false}
        rows={Math.min(ROWS.most, Math.max(ROWS.least, text.split('\n').length))}
        value={text}
        placeholder={typeof shown?.value === 'number' ? shown.preview : 'No value. Type JSON here.'}
        onInput={({ currentTarget: { value } }) => change({ value, preview: '', isTyped: true })}
        onKeyDown={({ key, ctrlKey, metaKey, currentTarget: { form } }) => {
          if (key === 'Enter' && (ctrlKey || metaKey)) form?.requestSubmit();
          if (key === 'Escape') form?.querySelector('button')?.focus();
        }}
      />
      <div id={problemId} class="bad" role="status">
        {problem}
      </div>
      <footer>
        <span class="empty space">Ctrl+Enter sends it.</span>
        {samples.length > 1 && (
          <button type="button" onClick={() => change(samples[(at + 1) % samples.length])}>
            Next sample
          </button>
        )}
        <button type="button" onClick={() => change(undefined)}>
          Reset
        </button>
      </footer>
    </div>
  );
}

function indented(text: string): string {
  try {
    return JSON.stringify(JSON.parse(text), null, 2);
  } catch {
    return text;
  }
}
