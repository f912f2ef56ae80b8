import { StrictMode } from 'react';
import { createRoot } from 'react-dom/client';
import { users } from '../users.ts';
import { Orders } from './orders.tsx';
import { Panel } from './panel.tsx';

const query = new URLSearchParams(location.search);
const id = query.get('order');
const only = users.find((user) => user.id === query.get('user'));
const shown = only ? [only] : users;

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
      <a href="/">Orders</a>
    </nav>
  );
}

createRoot(document.getElementById('root') as HTMLElement).render(
  <StrictMode>
    <header>
      <h1>
        {document.title} {id && <small>Order {id}</small>}
      </h1>
      {id && <Navigation order={id} />}
    </header>
    <main>
      {shown.map((user) => (id ? <Panel key={user.id} id={id} user={user} /> : <Orders key={user.id} user={user} />))}
    </main>
    <footer>Demo sign-in: anyone can act as Ann or Max. The bank is simulated.</footer>
  </StrictMode>,
);
