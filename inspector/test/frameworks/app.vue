<script setup>
import { useMachine } from '@xstate/vue';
import { reactive, watchPostEffect } from 'vue';
import { calls, editor, newNote } from './editor.js';

const { inspect } = defineProps(['inspect']);
// biome-ignore lint/correctness/noUnusedVariables: the template uses the snapshot
const { snapshot, send } = useMachine(editor, { inspect });
const note = reactive(newNote());

watchPostEffect(() => {
  calls.effect++;
  send({ type: 'OPEN', id: note.id, note });
});
</script>

<template>
  <input v-model="note.text" aria-label="Text">
  <button type="button" @click="note.tags.push('new')">Tag</button>
  <button type="button" @click="note.id++">Next</button>
  <button type="button" @click="send({ type: 'SAVE' })">Save</button>
  <output>{{ snapshot.value }} {{ snapshot.context.opens }}</output>
</template>
