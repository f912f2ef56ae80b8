import { type ImageFormat, type SavableImage, saveImage } from '../pictures/picture.ts';
import { notice } from '../state/store.ts';
import { Menu } from './menu.tsx';

interface Props {
  /** The name of the view, for labels. */
  readonly title: string;
  /** Returns the image to save. Called on click. */
  readonly picture: () => SavableImage | undefined;
}

const TYPES: readonly ImageFormat[] = ['svg', 'png'];

/** The menu that saves a view as SVG or PNG. It is hidden in the saved image. */
export function SavePicture({ title, picture }: Props) {
  const save = (type: ImageFormat): void => {
    const shown = picture();
    if (!shown) return;
    saveImage(shown, type).catch(() => {
      notice.value = { ok: false, text: `The image could not be saved as ${type.toUpperCase()}.` };
    });
  };
  const items = TYPES.map((type) => ({ text: `as ${type.toUpperCase()}`, act: () => save(type) }));
  return (
    <span class="save-picture" data-unpictured>
      <Menu label={`Save image of ${title}`} items={items}>
        <svg viewBox="0 0 16 16" aria-hidden="true">
          <path d="M8 2v8M4.5 7 8 10.5 11.5 7M2.5 10.5v3h11v-3" />
        </svg>
      </Menu>
    </span>
  );
}
