import { PERMIT_WRITES, PRESENT } from "./postgres-present.ts";

/** The SQLSTATE of a write to a table that requires a fence, in a transaction that has presented none. */
const MISSING_SQLSTATE = "ZF002";

/**
 * Raise it with every change of the schema, which must keep working with earlier SDKs. Release
 * 0.8.0 created version 1 without recording it.
 */
const SCHEMA_VERSION = 1;

/** The version is a function, because a transaction's snapshot could hide a newer row. */
const SKIP_NEWER_SCHEMA = `
-- Locking the schema refreshes the cached definitions, which may be from before the wait.
PERFORM pg_catalog.pg_get_object_address('schema', '{conclave_fencing}', '{}');
IF pg_catalog.to_regprocedure('conclave_fencing.schema_version()') IS NOT NULL THEN
  installed := conclave_fencing.schema_version();
END IF;
IF installed > ${SCHEMA_VERSION} THEN
  RAISE NOTICE 'conclave_fencing has version %, skipping version ${SCHEMA_VERSION}', installed;
  RETURN;
END IF;`;

/**
 * The owner of the other functions must be able to migrate after another role has added this one.
 * The grant is for the case that this role may not transfer it.
 */
const RECORD_VERSION = `
IF installed < ${SCHEMA_VERSION} THEN
  CREATE OR REPLACE FUNCTION conclave_fencing.schema_version() RETURNS integer
  LANGUAGE sql AS 'SELECT ${SCHEMA_VERSION}';
  GRANT EXECUTE ON FUNCTION conclave_fencing.schema_version() TO PUBLIC;
  BEGIN
    EXECUTE (
      SELECT pg_catalog.format('ALTER FUNCTION conclave_fencing.schema_version() OWNER TO %I',
        pg_catalog.pg_get_userbyid(proowner))
      FROM pg_catalog.pg_proc WHERE oid = pg_catalog.to_regprocedure('conclave_fencing.bypass()')
      LIMIT 1);
  EXCEPTION WHEN insufficient_privilege THEN NULL;
  END;
END IF;`;

const BYPASS = `
CREATE OR REPLACE FUNCTION conclave_fencing.bypass() RETURNS boolean
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $function$
  SELECT ${PERMIT_WRITES}
$function$;`;

/** A row trigger, unlike a statement trigger, also fires for a write that names a partition or a parent of the table. */
const REQUIRE = `
CREATE OR REPLACE FUNCTION conclave_fencing.refuse_write() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $function$
BEGIN
  RAISE SQLSTATE '${MISSING_SQLSTATE}' USING
    MESSAGE = format(
      '%s on %s requires a fence: call presentFence() or conclave_fencing.present(name, fence) first, '
      'in the same transaction', TG_OP, TG_RELID::regclass),
    HINT = 'A migration or an operator runs SELECT conclave_fencing.bypass() in the transaction instead.',
    SCHEMA = TG_TABLE_SCHEMA, TABLE = TG_TABLE_NAME;
END
$function$;

CREATE OR REPLACE FUNCTION conclave_fencing.require(target regclass) RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $function$
DECLARE
  action constant text := $action$
    WHEN (current_setting('conclave_fencing.transaction', true) IS DISTINCT FROM pg_current_xact_id()::text)
    EXECUTE FUNCTION conclave_fencing.refuse_write()$action$;
  child regclass;
BEGIN
  IF NOT EXISTS (SELECT FROM pg_class WHERE oid = target AND relkind IN ('r', 'p')) THEN
    RAISE wrong_object_type USING MESSAGE = format('expected a table; received %L', target);
  END IF;
  EXECUTE format('CREATE OR REPLACE TRIGGER conclave_fencing_truncate BEFORE TRUNCATE ON %s %s', target, action);
  -- A partition gets the row trigger of its parent.
  IF NOT EXISTS (SELECT FROM pg_trigger WHERE tgrelid = target AND tgname = 'conclave_fencing' AND tgparentid <> 0) THEN
    EXECUTE format(
      'CREATE OR REPLACE TRIGGER conclave_fencing AFTER INSERT OR UPDATE OR DELETE ON %s FOR EACH ROW %s',
      target, action);
  END IF;
  FOR child IN SELECT inhrelid FROM pg_inherits WHERE inhparent = target LOOP
    PERFORM conclave_fencing.require(child);
  END LOOP;
  RETURN true;
END
$function$;`;

/**
 * The SQL that prepares a database for {@link presentFence}. It creates the schema `conclave_fencing` in PostgreSQL 14 or later, and needs
 * no extension and no superuser. It is a single statement, and can be applied repeatedly and concurrently.
 * It records its version in `conclave_fencing.schema_version()`, upgrades an older schema, and
 * leaves a newer one unchanged.
 *
 * @example
 * ```ts
 * import { POSTGRES_FENCE_MIGRATION } from "conclave/client/fencing";
 *
 * // The second statement makes every write to the table fail unless its transaction has presented a fence.
 * const migration = `${POSTGRES_FENCE_MIGRATION} SELECT conclave_fencing.require('invoices');`;
 * console.log(migration); // for a file of your migration tool
 * ```
 */
export const POSTGRES_FENCE_MIGRATION: string = `DO $migration$
DECLARE
  installed integer := 0;
BEGIN
-- Concurrent migrations run one after the other.
PERFORM pg_catalog.pg_advisory_xact_lock(pg_catalog.hashtextextended('conclave_fencing', 0));

-- IF NOT EXISTS alone would require the privilege to create a schema, even if it exists.
IF NOT EXISTS (SELECT FROM pg_catalog.pg_namespace WHERE nspname = 'conclave_fencing') THEN
  CREATE SCHEMA IF NOT EXISTS conclave_fencing;
END IF;
${SKIP_NEWER_SCHEMA}
${BYPASS}
${PRESENT}
${REQUIRE}
${RECORD_VERSION}
END $migration$;
`;
