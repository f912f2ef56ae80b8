import { readFileSync } from 'node:fs';

const STYLES = 'css|less|sass|scss|styl|stylus|pcss|postcss';
const PICTURES = 'svg|png|jpe?g|jfif|gif|webp|avif|apng|bmp|ico|cur';
const MEDIA = 'mp4|webm|ogg|mp3|wav|flac|aac|opus|mov|m4a|vtt';
const FONTS = 'woff2?|eot|ttf|otf';
const OTHERS = 'vue|svelte|astro|mdx?|html|txt|pdf|graphql|gql|glsl|webmanifest';
const ASSET = new RegExp(`\\.(${STYLES}|${PICTURES}|${MEDIA}|${FONTS}|${OTHERS})$`, 'i');
const STYLE = new RegExp(`\\.(${STYLES})$`, 'i');
const CLASS_NAMES = new RegExp(`\\.module\\.(${STYLES})$`, 'i');
/** What Vite makes of a file that is imported with a query. */
const QUERY = /^(raw|url|inline|no-inline|worker|sharedworker|react|component)\b/;

/** Whether it is a picture or the like, of which a machine may get more than a class name or nothing. */
export const isFile = (specifier: string): boolean => {
  const [path = '', query = ''] = specifier.split('?');
  return !STYLE.test(path) && !/^raw\b/.test(query);
};

/** Whether a bundler, and not JavaScript, says what an import is. */
export function isAsset(specifier: string): boolean {
  const [path = '', query = ''] = specifier.split('?');
  return ASSET.test(path) || QUERY.test(query);
}

/** What a machine gets of such an import: the text of `?raw`, each class name as itself, and nothing of anything else. */
export function assetOf(specifier: string, file: string | undefined): unknown {
  const [path = '', query = ''] = specifier.split('?');
  if (/^raw\b/.test(query) && file !== undefined) return readFileSync(file, 'utf8');
  return CLASS_NAMES.test(path) ? classNames : '';
}

const classNames = new Proxy({}, { get: (_, name) => (typeof name === 'string' ? name : undefined) });
