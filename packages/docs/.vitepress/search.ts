import type { DefaultTheme } from 'vitepress';
import { KEYWORDS } from './keywords.ts';

// VitePress sends these functions to the browser as text, so those that run there use nothing outside themselves.
export const search: DefaultTheme.LocalSearchOptions = {
  detailedView: true,
  // The index needs only the text of code blocks, and highlighting them is slow.
  _render(source, env, md) {
    const html = md.render(source, Object.assign(env, { isForSearch: true }));
    return env.frontmatter?.search === false || env.relativePath === 'changelog.md' ? '' : html;
  },
  miniSearch: {
    options: {
      // VitePress passes this option to MiniSearch, although its type omits it.
      ...{ fields: ['title', 'titles', 'text', 'keywords'] },
      // The keywords of a page belong to its introduction.
      extractField(section, field) {
        if (field !== 'keywords') return section[field];
        const [, page = ''] = /\/book\/([\w-]+)\.html/.exec(section.id) ?? [];
        return section.titles.length === 0 ? KEYWORDS[page] : undefined;
      },
      // A code such as KV_TIMEOUT is one word. The replacements add synonyms.
      tokenize: (text) =>
        text
          .replace(/\bback(?:ing)? up\b/gi, 'backup')
          .replace(/postgresql/gi, 'postgres')
          .replace(/three-phase commit/gi, '$& 3pc')
          .replace(/two-phase commit/gi, '$& 2pc')
          .replace(/\bTLS\b|^Open networks/gi, '$& encrypt tls')
          .replace(/(add|replace) a machine/gi, '$& node')
          .match(/[\p{L}\p{N}_]+/gu) ?? [],
      // Queries are often questions: drop stop words, and stem the rest.
      processTerm: (term) => {
        const word = term.toLowerCase();
        const common =
          /^(an?|and|are|as|at|be|by|can|do|does|for|from|how|i|if|in|is|it|its|me|my|of|on|or|should|that|the|this|to|what|when|where|which|why|with|you|your)$/;
        if (common.test(word)) return null;
        return word.length < 4
          ? word
          : word.replace(/(?<=...)(ing|ed|es|e|(?<!s)s)$/, '').replace(/(?<=..)(.)\1$/, '$1');
      },
    },
    searchOptions: {
      fuzzy: (term) => (term.length > 5 ? 0.15 : false),
      prefix: (term, at, terms) => term.length > 2 && at === terms.length - 1,
      boost: { title: 2.5, titles: 1.5, text: 1, keywords: 3 },
      // These words are on most pages, but rare among headings, where they would weigh too much.
      boostTerm: (term) => (/^(machin|stat|actor|entiti|entity|event|find|get|use|handl|run)$/.test(term) ? 0.4 : 1),
      boostDocument: (id, _, stored) =>
        /\/book\/[\w-]+\.html/.test(id)
          ? // A page's introduction ranks above its sections.
            2 + Number(String(stored?.titles) === '')
          : /\/reference\/(api|cli|errors)/.test(id)
            ? 0.5
            : 1,
    },
  },
};
