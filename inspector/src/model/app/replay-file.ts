import { isIdentifier, stringLiteral } from '@synod/protocol/internal/values';

/** Names that the machine's import cannot have in the test. */
const RESERVED = [
  'default',
  'run',
  'before',
  'effects',
  'reloaded',
  'vi',
  'snapshot',
  'test',
  'expect',
  'recorded',
  'replayMachine',
  'replayTwice',
  'createEmptyActor',
];

const indent = (lines: readonly string[]): string => lines.join('\n').replace(/^(?=.)/gm, '  ');

/** The parts of a copied test. */
interface TestParts {
  readonly title: string;
  readonly module: string;
  readonly name: string | undefined;
  readonly warnings: ReadonlySet<string>;
  readonly timeZone?: string | undefined;
  /** Returns the statements of the replay, given the machine's name in the test. */
  replay(machine: string): readonly string[];
  /** The code that reads the actor to check. */
  readonly actor: string;
  /** The code that reads its effects, if they are checked. */
  readonly effects?: string | undefined;
  readonly checks: readonly string[];
  readonly needs: Readonly<Partial<Record<'emptyActor' | 'secondReplay' | 'reload' | 'clock' | 'callers', boolean>>>;
}

/** Lays out the file of a copied test. */
export function testFileOf(parts: TestParts): string {
  const { title, module, warnings, actor, effects, checks, needs, timeZone } = parts;
  const name = parts.name && isIdentifier(parts.name) ? parts.name : 'machine';
  const local = RESERVED.includes(name) ? 'machine' : name;
  const path = stringLiteral(`./${module}`);
  const replay = parts.replay(needs.reload ? 'machine' : local);
  const body = needs.secondReplay
    ? [
        `const { snapshot, recorded } = replayTwice((${needs.reload ? 'machine' : ''}) => {`,
        indent([
          ...replay,
          effects ? `return { ...${actor}.getSnapshot(), effects: ${effects} };` : `return ${actor}.getSnapshot();`,
        ]),
        needs.reload ? `}, [${local}, reloaded.${name}]);` : '});',
        '',
        ...(effects ? ['const { effects } = snapshot;'] : []),
      ]
    : [...replay, '', `const snapshot = ${actor}.getSnapshot();`, ...(effects ? [`const effects = ${effects};`] : [])];
  const reload = [
    '// A second load tells constants from random values that the module draws once.',
    'vi.resetModules();',
    `const reloaded = await import(${path});`,
    '',
  ];
  return [
    ...[...warnings].map((warning) => `// ${warning}`),
    ...(needs.callers ? ["import { withCaller } from '@synod/entities';"] : []),
    `import { replayMachine${needs.secondReplay ? ', replayTwice' : ''} } from '@synod/inspector/replay';`,
    `import { expect, ${needs.clock ? 'onTestFinished, ' : ''}test${needs.reload || needs.clock || timeZone ? ', vi' : ''} } from 'vitest';`,
    ...(needs.emptyActor ? ["import { createEmptyActor } from 'xstate';"] : []),
    `import { ${name === local ? name : `${name} as ${local}`} } from ${path};`,
    '',
    ...(timeZone ? [`vi.hoisted(() => vi.stubEnv('TZ', ${stringLiteral(timeZone)}));`, ''] : []),
    ...(needs.reload ? reload : []),
    `test(${stringLiteral(title)}, () => {`,
    indent([...(needs.clock ? ['onTestFinished(() => void vi.useRealTimers());'] : []), ...body, ...checks]),
    '});\n',
  ].join('\n');
}
