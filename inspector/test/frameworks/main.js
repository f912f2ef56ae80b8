import { createSynodInspector } from '@synod/inspector/xstate';
import { mount } from 'svelte';
import { createApp } from 'vue';
import SvelteApp from './app.svelte';
import VueApp from './app.vue';

const query = new URLSearchParams(location.search);
// The Vite plugin supplies `untrack`, unless the app overrides it.
const options = { name: query.get('name'), ...(query.has('bare') && { untrack: undefined }) };
const props = { inspect: options.name ? createSynodInspector(options) : undefined };
const target = document.querySelector('main');

if (query.has('vue')) createApp(VueApp, props).mount(target);
else mount(SvelteApp, { target, props });
