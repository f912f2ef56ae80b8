import { type Snippet, snippets } from '../snippets.ts';

/** The page that lists which test runs each snippet. */
export function snippetsPage(): string {
  const all = snippets();
  const having = (how: Snippet['how']) => all.filter((each) => each.how === how);
  const tests = [...new Set(having('elsewhere').map(({ note }) => note))].flatMap((test) => {
    const pages = having('elsewhere').flatMap(({ file, note }) => (note === test ? [`- \`${file}\``] : []));
    return [`\`${test}\`:`, [...new Set(pages)].join('\n')];
  });
  return [
    '---\nsearch: false\n---\n\n# How the examples are tested',
    `| snippets | what a test does |
|---:|---|
| ${having('played').length} | follows their page from top to bottom |
| ${having('evaluated').length} | runs the code, with the nodes and values that its page assumes. Loopback or a network in memory stands in for other machines |
| ${having('command').length} | runs the command. A search or simulation gets a small bound; an inspector runs until it prints its address, and \`mutants\` and \`experiment flp\` until their first line of progress |
| ${having('cluster').length} | runs the command with a real cluster, at the page's addresses, in a network namespace. Clusters have no inspector, a store gets three nodes unless the command says otherwise, \`torture\` gets two seconds and fewer faults, workers get small jobs, and \`npm start\` is \`synod run kv\`. Without Linux and root, these tests are skipped |
| ${having('copied').length} | compares them with the source file of an example, which has its own tests |
| ${having('elsewhere').length} | runs them, some with other sizes, in [the tests of their package](#tested-in-their-package) |`,
    'A snippet is a block of code, or one command of a block in the manual. The first four rows use an app in which the packaged Synod is installed. A snippet without a test fails `npm test`.',
    '## Tested in their package',
    ...tests,
  ].join('\n\n');
}
