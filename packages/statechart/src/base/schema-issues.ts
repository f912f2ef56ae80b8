/** An issue of a Standard Schema. */
export interface SchemaIssue {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

/** The place of an issue, such as `items.0.cents`. It is empty for the whole value. */
export const fieldOfIssue = (issue: SchemaIssue | undefined): string =>
  Array.from(issue?.path ?? [], (part) => String(typeof part === 'object' ? part.key : part)).join('.');

/** Describes the first issues with their places. */
export function describeIssues(issues: readonly SchemaIssue[]): string {
  const lines = issues.slice(0, 3).map((issue) => {
    const place = fieldOfIssue(issue);
    return place ? `${place}: ${issue.message}` : issue.message;
  });
  return lines.join('; ') + (issues.length > 3 ? `; and ${issues.length - 3} more` : '');
}
