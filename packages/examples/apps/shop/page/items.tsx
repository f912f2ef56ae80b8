import { productOf, products } from '../catalog.ts';
import { Button } from './button.tsx';
import type { OrderProps } from './use-order.ts';

export const money = (cents: number) => (cents / 100).toLocaleString('en', { style: 'currency', currency: 'EUR' });

type Props = OrderProps & { editable: boolean };

function Item({ item, order: { send }, view, editable }: Props & { item: string }) {
  const product = productOf(item);
  const name = product?.name ?? item;
  const count = view.items.filter((each) => each === item).length;
  const isOpen = view.state === 'cart';
  return (
    <li data-item={item}>
      <span className="name">
        {name} <small>{product ? money(product.cents) : 'No longer sold'}</small>
      </span>
      {editable && (
        <Button
          aria-label={`Remove ${name}`}
          enabled={isOpen && count > 0}
          onClick={() => send({ type: 'REMOVE', item })}
        >
          −
        </Button>
      )}
      <span className="count">{count}</span>
      {editable && (
        <Button aria-label={`Add ${name}`} enabled={isOpen && !!product} onClick={() => send({ type: 'ADD', item })}>
          +
        </Button>
      )}
      <span className="amount">{product && money(count * product.cents)}</span>
    </li>
  );
}

export function Items(props: Props) {
  const { items, cents, receipt } = props.view;
  return (
    <ul>
      {[...new Set([...products.map(({ id }) => id), ...items])].map((item) => (
        <Item key={item} item={item} {...props} />
      ))}
      <li className="total" aria-live="polite" aria-atomic>
        <span className="name">Total {receipt && <small>Receipt {receipt}</small>}</span>
        <span className="amount">{money(cents)}</span>
      </li>
    </ul>
  );
}
