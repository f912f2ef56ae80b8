import { StrictMode } from 'react';
import { createRoot } from 'react-dom/client';
import { ann, users } from '../users.ts';
import { Button } from './button.tsx';
import { Panel } from './panel.tsx';
import { useOrder } from './use-order.ts';

const query = new URLSearchParams(location.search);
const id = query.get('order');
const only = users.find((user) => user.id === query.get('user'));
const newId = crypto.randomUUID().slice(0, 8);

function Welcome() {
  const { create, pending, error } = useOrder(newId, ann);
  return (
    <section className="panel welcome">
      <h2>One order, two users</h2>
      <p>Ann fills her cart and pays. Max, the manager, follows her order live and can refund it.</p>
      <Button primary enabled={!pending} onClick={() => create().then(() => location.assign(`?order=${newId}`))}>
        Start an order
      </Button>
      {error && error.status !== 404 && <p role="alert">{error.message}</p>}
    </section>
  );
}

function Navigation({ order }: { order: string }) {
  return (
    <nav aria-label="Users">
      {[undefined, ...users].map((user) => (
        <a
          key={user?.id ?? 'both'}
          href={`?${new URLSearchParams(user ? { order, user: user.id } : { order })}`}
          aria-current={user === only && 'page'}
        >
          {user?.name ?? 'Both'}
        </a>
      ))}
      <a href="/">New order</a>
    </nav>
  );
}

createRoot(document.getElementById('root') as HTMLElement).render(
  <StrictMode>
    <header>
      <h1>Tea shop {id && <small>Order {id}</small>}</h1>
      {id && <Navigation order={id} />}
    </header>
    <main>{id ? (only ? [only] : users).map((user) => <Panel key={user.id} id={id} user={user} />) : <Welcome />}</main>
    <footer>Demo sign-in: anyone can act as Ann or Max. The bank is simulated.</footer>
  </StrictMode>,
);
