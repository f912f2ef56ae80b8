import type { SourcePosition } from '@synod/protocol/internal/trace';
import { describeError } from '@synod/statechart/internal';
import { shownRun } from '../../state/app-runs.ts';
import { notice, recording } from '../../state/store.ts';

async function openInEditor(path: string, place: string): Promise<void> {
  try {
    const response = await fetch(`${path}?${new URLSearchParams({ file: place })}`);
    if (!response.ok) throw new Error(`the dev server answered with status ${response.status}`);
  } catch (error) {
    notice.value = { ok: false, text: `Cannot open ${place}: ${describeError(error)}` };
  }
}

interface CodeLinkProps {
  readonly position: SourcePosition;
  /** Whether to leave out the folders. */
  readonly isShort?: boolean;
}

/** A line of the app's source. A click opens it through the dev server, or else in VS Code. */
export function CodeLink({ position: { file, line, column }, isShort }: CodeLinkProps) {
  if (typeof file !== 'string') return null;
  const { root, editor } = shownRun.value?.about ?? {};
  const path = file.replaceAll('\\', '/');
  const full = `${path.startsWith(`${root}/`) ? path.slice(`${root}/`.length) : path.replace(/\?.*/, '').split('/').slice(-2).join('/')}:${line}`;
  const text = isShort ? full.slice(full.lastIndexOf('/') + 1) : full;
  const place = `${path}:${line}:${column}`;
  if (!/^([a-z]:)?\/(?!\/)/i.test(path)) return <code title={place}>{text}</code>;
  return (
    <a
      class="code-link"
      href={`vscode://file/${encodeURI(place.replace(/^\//, ''))}`}
      title={`Open ${place} in your editor`}
      onClick={(click) => {
        if (typeof editor !== 'string' || recording.value) return;
        click.preventDefault();
        void openInEditor(editor, place);
      }}
    >
      {text}
    </a>
  );
}
