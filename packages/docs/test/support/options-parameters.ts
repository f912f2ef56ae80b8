import ts from 'typescript';
import { read } from '../../src/pages.ts';
import { DOCS } from '../../src/paths.ts';

/** A parameter of a public function, constructor or method that takes options. */
export interface OptionsParameter {
  /** `owner` or `owner.method`. */
  readonly name: string;
  /** The function, class or interface, as the report names it. */
  readonly owner: string;
  readonly method: string | undefined;
  readonly index: number;
  /** The module that exports `owner` as a value. */
  readonly path: string | undefined;
}

const FILE = 'signatures.d.ts';

/** The imports of the package that have another name in the workspace. */
const MODULES: Readonly<Record<string, string>> = {
  synod: '@synod/protocol',
  'synod/cron': '@synod/protocol/cron',
  'synod/vite': '@synod/inspector/vite',
  'synod/rpc:browser': '../../rpc/src/browser.ts',
  'synod/runtime:browser': '../../../runtime/src/browser.ts',
};

/** The first module that exports each value, by the value's name in the signatures. */
function modulesByName(): Map<string, string> {
  const lines = read(`${DOCS}/api-report/names.txt`).matchAll(/^(synod\S*) value (\w+)\S*(?: # (\w+\$\w+))?$/gm);
  return new Map([...lines].reverse().map(([, path = '', name = '', as]) => [as ?? name, MODULES[path] ?? `@${path}`]));
}

/** Whether a parameter is an object that is named like options, or that is optional and has optional fields. */
function takesOptions(parameter: ts.ParameterDeclaration, checker: ts.TypeChecker): boolean {
  const text = `${parameter.name.getText()}: ${parameter.type?.getText()}`;
  if (/^(options|definition|query):|^\w+: [\w$<]*Options\b|^args: \w+Arguments<.*Options>/.test(text)) return true;
  if (!parameter.questionToken) return false;
  const fields = checker.getTypeAtLocation(parameter).getNonNullableType().getProperties();
  return fields.some(({ flags }) => flags & ts.SymbolFlags.Optional);
}

function* signaturesOf(statement: ts.Statement): Generator<[owner: string, method: string | undefined, ts.Node]> {
  const isExported = statement.getText().startsWith('export ');
  if (ts.isFunctionDeclaration(statement) && isExported) yield [statement.name?.text ?? '', undefined, statement];
  if (ts.isVariableStatement(statement) && isExported)
    for (const { name, type } of statement.declarationList.declarations)
      if (type) yield [name.getText(), undefined, type];
  if (!ts.isClassDeclaration(statement) && !ts.isInterfaceDeclaration(statement)) return;
  for (const member of statement.members) {
    const signature = ts.isPropertySignature(member) ? member.type : member;
    if (signature) yield [statement.name?.text ?? '', member.name?.getText() ?? 'constructor', signature];
  }
}

/** Finds the parameters of options in the API report. Overloads count once. */
export function optionsParameters(): OptionsParameter[] {
  const source = ts.createSourceFile(FILE, read(`${DOCS}/api-report/signatures.txt`), ts.ScriptTarget.Latest, true);
  const options = { strict: true, noResolve: true, types: [], lib: ['lib.es5.d.ts'] };
  const host = ts.createCompilerHost(options);
  const getSourceFile: typeof host.getSourceFile = (name, ...rest) =>
    name === FILE ? source : host.getSourceFile(name, ...rest);
  const checker = ts.createProgram([FILE], options, { ...host, getSourceFile }).getTypeChecker();
  const modules = modulesByName();
  const found = new Map<string, OptionsParameter>();
  for (const [owner, method, signature] of source.statements.flatMap((each) => [...signaturesOf(each)])) {
    const name = method ? `${owner}.${method}` : owner;
    for (const [index, parameter] of ts.isFunctionLike(signature) ? signature.parameters.entries() : []) {
      // The arguments of an entity's creation are its input, and then the options.
      const at = parameter.type?.getText().startsWith('CreateArguments') ? index + 1 : index;
      if (takesOptions(parameter, checker))
        found.set(`${name} ${at}`, { name, owner, method, index: at, path: modules.get(owner) });
    }
  }
  return [...found.values()];
}
