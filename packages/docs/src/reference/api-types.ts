// Writes declarations as TypeScript. Each function adds the declarations that its text names to `used`.
import {
  type Comment,
  type DeclarationReflection,
  makeRecursiveVisitor,
  type ParameterReflection,
  type Reflection,
  ReflectionKind,
  type SignatureReflection,
  type SomeType,
  UnknownType,
} from 'typedoc';

export interface Line {
  readonly code: string;
  readonly comment?: Comment | undefined;
  /** The commented fields of the object types that `code` contains. */
  readonly fields: readonly Line[];
}

/** The signatures of a function, or the first line of another declaration. */
export function headOf(target: DeclarationReflection, used: Set<Reflection>): Line[] {
  if (target.signatures) return linesOf(target, used);
  const { type, extendedTypes, comment } = target;
  const head = target.name + generics(target);
  const fields = fieldsOf([type, ...(extendedTypes ?? []), ...constraintsOf(target)], used);
  if (extendedTypes) return [{ code: `${head} extends ${extendedTypes.join(', ')}`, comment, fields }];
  if (type)
    return [{ code: `${head}${target.kindOf(ReflectionKind.TypeAlias) ? ' =' : ':'} ${type}`, comment, fields }];
  return [{ code: target.typeParameters ? head : '', comment, fields }];
}

/** The fields, methods and index signatures of a declaration. */
export const membersOf = (
  { children = [], indexSignatures = [] }: DeclarationReflection,
  used: Set<Reflection>,
): Line[] => [
  ...children
    .filter(({ flags }) => !flags.isPrivate && !flags.isProtected && !flags.isExternal)
    .flatMap((each) => linesOf(each, used)),
  ...indexSignatures.map((each) => signatureLine('', each, used)),
];

function linesOf(member: DeclarationReflection, used: Set<Reflection>): Line[] {
  const name = member.name + (member.flags.isOptional ? '?' : '');
  if (member.signatures)
    return member.signatures.map((each) => ({
      ...signatureLine(name, each, used),
      comment: each.comment ?? member.comment,
    }));
  const type = member.type ?? member.getSignature?.type;
  const comment = member.comment ?? member.getSignature?.comment;
  const fields = fieldsOf([type], used);
  return [{ code: `${name}: ${type ?? 'unknown'}`, comment, fields }];
}

function signatureLine(name: string, signature: SignatureReflection, used: Set<Reflection>): Line {
  const { parameters = [], type, comment } = signature;
  const types = [...constraintsOf(signature), ...parameters.map((each) => each.type), type];
  const fields = fieldsOf(types, used);
  const [open, close] = signature.kindOf(ReflectionKind.IndexSignature) ? '[]' : '()';
  return { code: `${name}${generics(signature)}${open}${parametersOf(signature)}${close}: ${type}`, comment, fields };
}

const parametersOf = ({ parameters = [] }: SignatureReflection): string =>
  parameters.map((each) => `${nameOf(each)}${each.flags.isOptional ? '?' : ''}: ${each.type}`).join(', ');

function nameOf({ name, flags }: ParameterReflection): string {
  const shown = name === '__namedParameters' ? 'options' : name;
  return flags.isRest && !shown.startsWith('...') ? `...${shown}` : shown;
}

type Generic = DeclarationReflection | SignatureReflection;

const constraintsOf = ({ typeParameters = [] }: Generic) => typeParameters.map(({ type }) => type);

const generics = ({ typeParameters }: Generic): string =>
  typeParameters?.length
    ? `<${typeParameters.map(({ name, type }) => (type ? `${name} extends ${type}` : name)).join(', ')}>`
    : '';

/** Call this before printing `types`: it also gives their methods a printable type. */
function fieldsOf(types: readonly (SomeType | undefined)[], used: Set<Reflection>): Line[] {
  const fields: Line[] = [];
  const visitor = makeRecursiveVisitor({
    reference: ({ reflection }) => void (reflection && used.add(reflection)),
    reflection: ({ declaration }) => {
      fields.push(...membersOf(declaration, used));
      // TypeDoc prints a method of an object type as `any`, unless the method has a type.
      for (const member of declaration.children ?? [])
        for (const each of member.signatures ?? [])
          member.type ??= new UnknownType(`${generics(each)}(${parametersOf(each)}) => ${each.type}`);
      for (const each of declaration.signatures ?? []) {
        fields.push(...signatureLine('', each, used).fields);
        // TypeDoc prints a function type without the dots of a rest parameter, unless they are part of its name.
        for (const parameter of each.parameters ?? []) parameter.name = nameOf(parameter);
      }
    },
  });
  for (const type of types) type?.visit(visitor);
  return fields.filter((each) => each.comment || each.fields.length > 0);
}
