<script>
import { useMachine } from '@xstate/svelte';
import { calls, editor, newNote } from './editor.js';

const { inspect } = $props();
// svelte-ignore state_referenced_locally
// biome-ignore lint/correctness/noUnusedVariables: the template uses the snapshot
const { snapshot, send } = useMachine(editor, { inspect });
const note = $state(newNote());

// The effect depends on the note's id only because a guard reads it.
$effect(() => {
  calls.effect++;
  send({ type: 'OPEN', note });
});
</script>

<input bind:value={note.text} aria-label="Text">
<button type="button" onclick={() => note.tags.push('new')}>Tag</button>
<button type="button" onclick={() => note.id++}>Next</button>
<button type="button" onclick={() => send({ type: 'SAVE' })}>Save</button>
<output>{$snapshot.value} {$snapshot.context.opens}</output>
