import { readFileSync } from 'node:fs';

const STYLES = 'css|less|sass|scss|styl|stylus|pcss|postcss';
const PICTURES = 'svg|png|jpe?g|jfif|gif|webp|avif|apng|bmp|ico|cur';
const MEDIA = 'mp4|webm|ogg|mp3|wav|flac|aac|opus|mov|m4a|vtt';
const FONTS = 'woff2?|eot|ttf|otf';
const OTHERS = 'vue|svelte|astro|mdx?|html|txt|pdf|graphql|gql|glsl|webmanifest';
const ASSET = new RegExp(`\\.(${STYLES}|${PICTURES}|${MEDIA}|${FONTS}|${OTHERS})$`, 'i');
const STYLE = new RegExp(`\\.(${STYLES})$`, 'i');
const CLASS_NAMES = new RegExp(`\\.module\\.(${STYLES})$`, 'i');
/** Vite's import queries, such as `?raw`. */
const QUERY = /^(raw|url|inline|no-inline|worker|sharedworker|react|component)\b/;

/** Whether an asset import is a file such as an image, and not a style sheet or `?raw` text. */
export const isFileAsset = (specifier: string): boolean => {
  const [path = '', query = ''] = specifier.split('?');
  return !STYLE.test(path) && !/^raw\b/.test(query);
};

/** Whether an import is an asset that only a bundler can load. */
export function isAsset(specifier: string): boolean {
  const [path = '', query = ''] = specifier.split('?');
  return ASSET.test(path) || QUERY.test(query);
}

/** The stub for an asset import: the text for `?raw`, an identity map for CSS modules, or else an empty string. */
export function assetStub(specifier: string, file: string | undefined): unknown {
  const [path = '', query = ''] = specifier.split('?');
  if (/^raw\b/.test(query) && file !== undefined) return readFileSync(file, 'utf8');
  return CLASS_NAMES.test(path) ? classNames : '';
}

const classNames = new Proxy({}, { get: (_, name) => (typeof name === 'string' ? name : undefined) });
