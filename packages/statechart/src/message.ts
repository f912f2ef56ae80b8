/** The address of an actor: `actor@node`, for example `raft@n1`. */
export type Address = `${string}@${string}`;

/**
 * A message: a `type`, in PascalCase as in the papers, and fields. The names `from` and `at` are reserved for the
 * runtime.
 */
export interface Message {
  readonly type: string;
}
