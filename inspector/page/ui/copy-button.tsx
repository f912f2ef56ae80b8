import { useSignal } from '@preact/signals';
import { describeError } from '@synod/statechart/internal';
import { useRef } from 'preact/hooks';
import { saveBlob } from '../open/save.ts';
import { notice } from '../state/store.ts';

const CONFIRMATION_MS = 1_500;

interface CopyProps {
  readonly label: string;
  readonly title: string;
  readonly text: () => string | Promise<string>;
  readonly disabled?: boolean;
}

/** A button that copies a text to the clipboard, or downloads it if the browser refuses that. */
export function CopyButton({ label, title, text, disabled = false }: CopyProps) {
  const isCopied = useSignal(false);
  const timer = useRef<ReturnType<typeof setTimeout>>(undefined);
  const copy = async (): Promise<void> => {
    clearTimeout(timer.current);
    isCopied.value = false;
    let content: string | undefined;
    try {
      content = await text();
      await navigator.clipboard.writeText(content);
      isCopied.value = true;
      timer.current = setTimeout(() => (isCopied.value = false), CONFIRMATION_MS);
    } catch (error) {
      if (content !== undefined) saveBlob(new Blob([content]), 'copied.txt');
      const what = content === undefined ? 'Nothing was copied' : 'The text was downloaded as copied.txt instead';
      notice.value = { ok: false, text: `${what}: ${describeError(error)}` };
    }
  };
  return (
    <button type="button" class="copy" data-unpictured {...{ title, disabled }} onClick={() => void copy()}>
      {isCopied.value ? 'Copied' : label}
    </button>
  );
}
