import { createElement, StrictMode } from 'react';
import { useEntity } from '../../src/web/client/react.ts';
import type { Api } from './notes.ts';

export interface Props {
  readonly id: string;
  readonly user: string;
  readonly initial?: Awaited<ReturnType<Api['read']>>;
}

function Note({ id, user, initial }: Props) {
  const headers = { authorization: user };
  const { snapshot, send, connection, error } = useEntity<Api>('/notes', id, { initial, user, headers });
  return createElement(
    'button',
    { type: 'button', onClick: () => send({ type: 'ADD', text: '+' }) },
    `${snapshot?.text ?? error?.status ?? 'loading'} ${connection}`,
  );
}

export const app = (notes: readonly Props[]) =>
  createElement(StrictMode, null, ...notes.map((props) => createElement(Note, props)));
