import { unlessThrown } from '@synod/statechart/internal';
import { type AnyNode, parse, tokenizer } from 'acorn';
import { stimulusOfStep } from '../steps/step.ts';
import type { Stimulus, TestCase } from '../steps/test-case.ts';
import type { CoverageTarget } from '../targets/target.ts';
import { withoutInternalIds } from '../targets/titles.ts';
import { credentialsOf } from '../values/case-values.ts';
import { ValueReader } from './values.ts';

/** A test of the file that is being replaced. */
export interface PreviousTest extends TestCase {
  /** The title of its `describe`. */
  readonly heading: string;
  readonly stimuli: readonly Stimulus[];
}

export interface PreviousFile {
  readonly tests: readonly PreviousTest[];
  readonly names: ValueReader['names'];
}

export const headingOf = ({ kind, title }: CoverageTarget): string => withoutInternalIds(`${kind}: ${title}`);

const NOTHING: PreviousFile = { tests: [], names: new Map() };

/**
 * Reads the tests of a generated file. `cases` has the credentials that it refers to.
 * Returns none unless it can read all, because a part would be completed differently.
 */
export function readPreviousFile(source = '', cases?: unknown): PreviousFile {
  if (/^(\/\/| \*) Not written/m.test(source)) return NOTHING;
  const code = source.replaceAll(/^import [^'"]*['"].*| satisfies \w+(?=;?$|; *\/[/*])/gm, '').replaceAll('\r\n', '\n');
  try {
    const { body } = parse(code, { ecmaVersion: 'latest', sourceType: 'module' });
    const declared = body
      .flatMap((node) => (node.type === 'VariableDeclaration' ? node.declarations : []))
      .flatMap(({ id, init }) => (id.type === 'Identifier' && init ? [[id.name, init] as const] : []));
    const reader = new ValueReader(code, new Map(declared), credentialsOf(cases));
    const tests = body.flatMap((group) =>
      statementsIn(group).map((test) => {
        const argument = (call: AnyNode | undefined, at: number) => reader.read(argumentsOf(call)[at] as AnyNode);
        const data = argument(statementsIn(test).at(-1), 1) as TestCase;
        const heading = String(argument(group, 0));
        const name = String(argument(test, 0));
        return { ...data, heading, name, stimuli: data.steps.map(stimulusOfStep) };
      }),
    );
    return { tests, names: reader.names };
  } catch {
    // The file was edited, or has a merge conflict.
    return NOTHING;
  }
}

function argumentsOf(node: AnyNode | undefined): readonly AnyNode[] {
  if (node?.type === 'ExpressionStatement') return argumentsOf(node.expression);
  if (node?.type === 'AwaitExpression') return argumentsOf(node.argument);
  return node?.type === 'CallExpression' ? node.arguments : [];
}

/** Returns the statements of the function that a call passes. */
const statementsIn = (call: AnyNode): readonly AnyNode[] =>
  argumentsOf(call).flatMap((each) =>
    each.type === 'ArrowFunctionExpression' && each.body.type === 'BlockStatement' ? each.body.body : [],
  );

/** Lists the tokens of a file, which leaves out comments and white space. Undefined if a token is malformed. */
const tokensOf = (source: string): readonly string[] | undefined =>
  unlessThrown(() =>
    [...tokenizer(source, { ecmaVersion: 'latest', sourceType: 'module' })].map(({ start, end }) =>
      source.slice(start, end),
    ),
  );

/** Whether two files have the same code, apart from comments and white space. */
export function differsOnlyInComments(previous: string, source: string): boolean {
  const before = tokensOf(previous);
  const after = tokensOf(source);
  if (!before || !after) return previous === source;
  return before.length === after.length && before.every((token, at) => token === after[at]);
}
