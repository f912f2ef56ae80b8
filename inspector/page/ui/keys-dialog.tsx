import { useEffect, useRef } from 'preact/hooks';
import { type Binding, showsShortcuts } from '../state/keys.ts';

const NAMES: Readonly<Record<string, string>> = { ' ': 'Space', ArrowRight: '→', ArrowLeft: '←' };

export function KeysDialog({ bindings }: { bindings: readonly Binding[] }) {
  const host = useRef<HTMLDialogElement>(null);
  const isOpen = showsShortcuts.value;
  useEffect(() => {
    if (isOpen) host.current?.showModal();
    else host.current?.close();
  }, [isOpen]);
  return (
    <dialog
      ref={host}
      class="keys"
      aria-label="Keyboard shortcuts"
      onClose={() => {
        showsShortcuts.value = false;
      }}
    >
      <h2>Keyboard shortcuts</h2>
      <table>
        <tbody>
          {bindings.map(({ keys, words }) => (
            <tr key={words}>
              <td>
                {keys.map((key) => (
                  <kbd key={key}>{NAMES[key] ?? key}</kbd>
                ))}
              </td>
              <td>{words}</td>
            </tr>
          ))}
        </tbody>
      </table>
      <form method="dialog">
        <button type="submit">Close</button>
      </form>
    </dialog>
  );
}
