// The payloads that the user has edited, and what the server says about them.
import { signal } from '@preact/signals';
import type { StepPreview, ValueSample } from '../../../src/model/system/machine-page.ts';

/** The edited payloads, by the id of their choice. */
export const drafts = signal<ReadonlyMap<string, ValueSample>>(new Map());
/** Changes with the run and with the loaded code. */
export const revision = signal(0);
const previews = signal<ReadonlyMap<string, StepPreview>>(new Map());

export function setDraft(choice: string, draft: ValueSample | undefined): void {
  const others = [...drafts.value].filter(([id]) => id !== choice);
  drafts.value = new Map(draft ? [...others, [choice, draft]] : others);
}

export function notePreview(preview: StepPreview): void {
  previews.value = new Map(previews.value).set(preview.choice, preview);
}

/** Returns undefined unless the server has tried the present draft in the present state. */
export function previewOf(choice: string): StepPreview | undefined {
  const draft = drafts.value.get(choice);
  const preview = previews.value.get(choice);
  return draft && preview?.revision === revision.value && preview.value === draft.value ? preview : undefined;
}
