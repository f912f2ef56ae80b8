import { createRoot } from 'react-dom/client';
import { useEntity } from 'synod/entities/react';
import type { api } from '../instance.ts';
import { signIn } from '../users.ts';

function Ticket({ id }: { id: string }) {
  const { snapshot, can, send, create, error } = useEntity<typeof api>('/api/tickets', id, signIn({ id: 'ann' }));

  if (error?.status === 404)
    return (
      <button type="button" onClick={() => create()}>
        Create ticket {id}
      </button>
    );
  if (!snapshot) return <p>{error?.message ?? 'Loading'}</p>;
  return (
    <>
      <h2>{`Ticket ${id} is ${snapshot.state}`}</h2>
      <p>{snapshot.text}</p>
      <form action={(form) => void send({ type: 'EDIT', text: String(form.get('text')) })}>
        <input name="text" aria-label="Text" />
        <button type="submit">Save</button>
      </form>
      <button type="button" disabled={!can.CLOSE} onClick={() => send({ type: 'CLOSE' })}>
        Close
      </button>
      <button type="button" disabled={!can.REOPEN} onClick={() => send({ type: 'REOPEN' })}>
        Reopen
      </button>
      <p role="alert">{error?.message}</p>
    </>
  );
}

createRoot(document.getElementById('root') as HTMLElement).render(
  <main>
    <h1>{document.title}</h1>
    <Ticket id={new URLSearchParams(location.search).get('ticket') ?? '1'} />
  </main>,
);
