import { useSignal } from '@preact/signals';
import { describeError } from '@synod/protocol/internal';
import { notice } from '../state/store.ts';

const CONFIRMATION_MS = 1_500;

interface CopyProps {
  readonly label: string;
  readonly title: string;
  readonly text: () => string | Promise<string>;
  readonly disabled?: boolean;
}

/** A button that copies a text to the clipboard. */
export function CopyButton({ label, title, text, disabled = false }: CopyProps) {
  const isCopied = useSignal(false);
  const copy = async (): Promise<void> => {
    try {
      await navigator.clipboard.writeText(await text());
      isCopied.value = true;
      setTimeout(() => (isCopied.value = false), CONFIRMATION_MS);
    } catch (error) {
      notice.value = { ok: false, text: `Nothing was copied: ${describeError(error)}` };
    }
  };
  return (
    <button type="button" class="copy" data-unpictured {...{ title, disabled }} onClick={() => void copy()}>
      {isCopied.value ? 'Copied' : label}
    </button>
  );
}
