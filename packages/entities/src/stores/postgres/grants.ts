/** Reads a row of `aclexplode`. */
export const GRANTEE = `coalesce(nullif(grantee, 0)::regrole::text, 'PUBLIC')`;

/**
 * Gives each role the rights on new tables and routines that it has on the first ones.
 * So a running app needs no new grants. The block must declare the variable `granting`.
 */
export function copyGrants(schema: string, tables: readonly string[], routines: readonly string[]): string {
  const list = (names: readonly string[]) => names.map((name) => `${schema}.${name}`).join(', ');
  return `
FOR granting IN
  SELECT format('GRANT %s ON %s TO %s', privilege_type, objects, ${GRANTEE})
  FROM (
    SELECT coalesce(relacl, acldefault('r', relowner)), '${list(tables)}'
    FROM pg_class WHERE oid = '${schema}.entities'::regclass
    UNION ALL
    SELECT coalesce(proacl, acldefault('f', proowner)), 'ROUTINE ${list(routines)}'
    FROM pg_proc WHERE oid = '${schema}.entity_commit'::regproc
  ) rights (acl, objects), aclexplode(acl)
LOOP
  EXECUTE granting;
END LOOP;`;
}
