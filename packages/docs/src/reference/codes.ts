import ts from 'typescript';
import { read } from '../pages.ts';
import { filesBelow } from '../paths.ts';

/** One use of an error code in the source, with its message. `…` replaces interpolated values. */
export interface ErrorCodeUse {
  readonly file: string;
  readonly message: string | undefined;
}

const CODE = /^[A-Z][A-Z0-9]*(_[A-Z0-9]+)+$|^[A-Z]{5,}$/;

/**
 * Uppercase strings that are not Synod's error codes: constants of Node, ELK and HTTP, environment variables, and
 * message types.
 */
const NO_CODE = /^(SIG[A-Z]+|ENOSPC|EAI_AGAIN|FAULT_OVER|(WS_)?ERR_\w+|HPE_\w+|SYNOD_\w+|KRB_(\w+_RE[PQ]|ERROR))$/;
const NO_CODES_IN = /^(packages\/(docs|examples|bench\/src\/testgen)|inspector\/(example|src\/model\/chart))\//;

/**
 * Finds the error codes in the source: uppercase string literals. A literal without `_` counts only where it is passed
 * as a code.
 */
export function codesInSource(): Map<string, ErrorCodeUse[]> {
  const codes = new Map<string, ErrorCodeUse[]>();
  const files = filesBelow('').filter((file) => /(\/src|^inspector\/(page|widgets|elements))\/.*\.ts$/.test(file));
  for (const file of files.filter((each) => !NO_CODES_IN.test(each))) {
    const text = read(file);
    if (!/'[A-Z][A-Z0-9_]{4,}'|\}_[A-Z]/.test(text)) continue;
    const visit = (node: ts.Node): void => {
      for (const code of codesOf(node))
        codes.set(code, [...(codes.get(code) ?? []), { file, message: messageBeside(node) }]);
      node.forEachChild(visit);
    };
    visit(ts.createSourceFile(file, text, ts.ScriptTarget.Latest, true));
  }
  return codes;
}

function codesOf(node: ts.Node): string[] {
  // `replicated` builds its error codes from a prefix: `REPLICATED` by default, `KV` in the store.
  const [, suffix] = (ts.isTemplateExpression(node) && /^`\$\{prefix\}(_[A-Z_]+)`$/.exec(node.getText())) || [];
  if (suffix) return [`REPLICATED${suffix}`, `KV${suffix}`];
  if (!ts.isStringLiteral(node) || !CODE.test(node.text) || NO_CODE.test(node.text)) return [];
  return node.text.includes('_') || /^(new SynodError\(|code: )/.test(node.parent.getText()) ? [node.text] : [];
}

function messageBeside({ parent }: ts.Node): string | undefined {
  const beside = ts.isCallOrNewExpression(parent)
    ? (parent.arguments ?? [])
    : ts.isPropertyAssignment(parent)
      ? parent.parent.properties.filter(ts.isPropertyAssignment).map(({ initializer }) => initializer)
      : [];
  const sentences = [...beside].map(textOf).filter((text) => /\w+ \w+ \w+/.test(text));
  return sentences.join(' ').replace(/…( ?…)+/g, '…') || undefined;
}

function textOf(node: ts.Node): string {
  if (ts.isStringLiteralLike(node)) return node.text;
  if (ts.isTemplateExpression(node))
    return [node.head, ...node.templateSpans.map(({ literal }) => literal)].map(({ text }) => text).join('…');
  if (ts.isBinaryExpression(node) && node.operatorToken.kind === ts.SyntaxKind.PlusToken)
    return textOf(node.left) + textOf(node.right);
  return ts.isConditionalExpression(node) ? textOf(node.whenFalse) : '…';
}
