import { assign, createMachine } from 'xstate';

export const article = ({ draft = {}, review = {}, limit = 1000 } = {}) =>
  createMachine(
    {
      initial: 'draft',
      states: {
        draft: { on: { ...draft, SUBMIT: { target: 'review', actions: assign({ text: ({ event }) => event.text }) } } },
        review: { on: { ACCEPT: 'accepted', REJECT: 'gone', ...review }, after: { limit: 'gone' } },
        accepted: { on: { PUBLISH: 'public', REJECT: 'gone' } },
        public: { type: 'final' },
        gone: { type: 'final' },
      },
    },
    { delays: { limit } },
  );

export const plainArticle = article();
