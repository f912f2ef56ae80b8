import { codeBlock, mapProse } from '../markdown.ts';

const ESCAPED = /&#(\d+);/g;
const unescaped = (text: string): string => text.replace(ESCAPED, (_, code) => String.fromCharCode(code));
const codeSpan = (code: string): string => (code.includes('`') ? `\`\` ${code} \`\`` : `\`${code}\``);

/** Replaces the markup for VitePress in a generated page, so that the page reads well as text and in any viewer. */
export const plainMarkdown = (page: string): string =>
  mapProse(`${page.replace(/^---\n.*?\n---\n+/s, '').trimEnd()}\n`, (prose) =>
    prose
      .replace(/^(#+ .*) \{#(\S+)\}$/gm, '$1 <a id="$2"></a>')
      .replace(/<pre class="signature" v-pre>(.*?)<\/pre>/gs, (_, code) => codeBlock('ts', unescaped(code)))
      .replace(/<code v-pre>(.*?)<\/code>(<br>)?/gs, (_, code, br) => codeSpan(unescaped(code)) + (br ? ' — ' : ''))
      .replace(ESCAPED, (character) => unescaped(character).replace(/[<`\\]/, '\\$&')),
  );
