/** The SQLSTATE of a fence that is lower than the highest one of its name. */
export const STALE_SQLSTATE = "ZF001";
/** The SQLSTATE of a write to a table that requires a fence, in a transaction that has presented none. */
const MISSING_SQLSTATE = "ZF002";

const TABLES = `
-- The highest fence of each name. The key is a digest, because an index limits the length of its entries.
CREATE TABLE IF NOT EXISTS conclave_fencing.fences (
  digest bytea PRIMARY KEY,
  name text NOT NULL,
  fence bigint NOT NULL,
  stored_at timestamptz NOT NULL DEFAULT now()
);

-- A holder's later transactions write the row of their connection. Deleting the holder's fence then fails
-- with serialization_failure if one of them has committed, but is not in the successor's snapshot.
CREATE TABLE IF NOT EXISTS conclave_fencing.connections (
  digest bytea REFERENCES conclave_fencing.fences ON DELETE CASCADE,
  pid integer,
  PRIMARY KEY (digest, pid)
);

-- Identifies the holder whose successor has most recently failed in that way. A rollback does not undo a
-- change to a sequence, so that holder is refused, and cannot make the retry fail too.
CREATE SEQUENCE IF NOT EXISTS conclave_fencing.superseded MINVALUE -9223372036854775808;`;

/** The setting holds the id of the transaction, so a value that is left in a pooled session permits nothing. */
const BYPASS = `
CREATE OR REPLACE FUNCTION conclave_fencing.bypass() RETURNS boolean
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $function$
  SELECT set_config('conclave_fencing.transaction', pg_current_xact_id()::text, true) IS NOT NULL
$function$;`;

/**
 * Row locks keep the transactions of different holders apart. The advisory lock only makes the wait fair: PostgreSQL grants a
 * shared row lock even while an exclusive one is waiting. A collision of its keys can therefore cause a wait, but no wrong result.
 *
 * Sequential scans are off, because a plan is cached while the tables are still small, and such a scan makes all serializable
 * transactions conflict. That raises the estimated cost of reading the sequence so much that it would be compiled on each call.
 *
 * No function returns `void`, which Prisma cannot read.
 */
const PRESENT = `
CREATE OR REPLACE FUNCTION conclave_fencing.present(name text, fence bigint) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp
SET enable_seqscan = off SET jit = off AS $function$
#variable_conflict use_column
DECLARE
  key bytea := sha256(convert_to(name, 'UTF8'));
  advisory_key bigint := hashtextextended('conclave_fencing/' || name, 0);
  highest bigint;
  holder bigint;
  reason text;
BEGIN
  IF name IS NULL OR name = '' OR fence IS NULL OR fence < 1 THEN
    RAISE invalid_parameter_value USING MESSAGE = format(
      'expected a name and a positive fence; received %L and %L', name, fence);
  END IF;

  -- Repeats only if another transaction has replaced or deleted the row in the meantime.
  LOOP
    -- Waits for a transaction that is storing a fence for this name.
    INSERT INTO conclave_fencing.fences (digest, name, fence)
      VALUES (key, present.name, present.fence) ON CONFLICT DO NOTHING;
    EXIT WHEN FOUND;
    SELECT fence, hashtextextended(xmin::text, advisory_key) INTO highest, holder
      FROM conclave_fencing.fences WHERE digest = key;

    IF highest > fence THEN
      reason := format('the highest fence is %s', highest);
      EXIT;

    ELSIF highest = fence THEN
      PERFORM pg_advisory_xact_lock_shared(advisory_key);
      PERFORM FROM conclave_fencing.fences WHERE digest = key AND fence = present.fence FOR KEY SHARE;
      CONTINUE WHEN NOT FOUND;
      IF holder = (SELECT last_value FROM conclave_fencing.superseded) THEN
        reason := 'a higher fence has been presented';
        EXIT;
      END IF;
      INSERT INTO conclave_fencing.connections VALUES (key, pg_backend_pid())
        ON CONFLICT (digest, pid) DO UPDATE SET pid = excluded.pid;
      -- Removes the rows of closed connections. This is rare, because serializable transactions
      -- that all read these rows would conflict.
      IF pg_current_xact_id()::text::bigint % 101 = 0 THEN
        BEGIN
          DELETE FROM conclave_fencing.connections WHERE digest = key AND pid IN (
            SELECT pid FROM conclave_fencing.connections
              WHERE digest = key AND pid NOT IN (SELECT pid FROM pg_stat_get_activity(NULL))
              FOR UPDATE SKIP LOCKED);
        EXCEPTION WHEN serialization_failure THEN
          NULL; -- Another transaction has removed them.
        END;
      END IF;
      EXIT;

    ELSIF highest < fence THEN
      BEGIN
        PERFORM pg_advisory_xact_lock(advisory_key);
        BEGIN
          DELETE FROM conclave_fencing.fences WHERE digest = key AND fence < present.fence;
        EXCEPTION WHEN serialization_failure THEN
          PERFORM setval('conclave_fencing.superseded', holder);
          RAISE;
        END;
        IF NOT FOUND THEN
          RAISE no_data_found;
        END IF;
        INSERT INTO conclave_fencing.fences (digest, name, fence) VALUES (key, present.name, present.fence);
        EXIT;
      EXCEPTION WHEN no_data_found THEN
        NULL; -- Leaving the block in this way releases the exclusive lock.
      END;
    END IF;
  END LOOP;

  IF reason IS NOT NULL THEN
    RAISE SQLSTATE '${STALE_SQLSTATE}' USING
      MESSAGE = format('fence %s of %s is stale: %s', fence, to_json(name), reason),
      HINT = 'Acquire the lock again. If every holder is refused, the cluster may have been replaced by an '
        'empty one: stop the old holders, then run DELETE FROM conclave_fencing.fences.';
  END IF;
  RETURN conclave_fencing.bypass();
END
$function$;

CREATE OR REPLACE FUNCTION conclave_fencing.present(names text[], fence bigint) RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $function$
DECLARE
  name text;
BEGIN
  IF coalesce(cardinality(names), 0) = 0 THEN
    RAISE invalid_parameter_value USING MESSAGE = 'expected at least one name';
  END IF;
  -- Sorted, so that two calls cannot deadlock.
  FOR name IN SELECT given FROM unnest(names) AS given ORDER BY given COLLATE "C" LOOP
    PERFORM conclave_fencing.present(name, fence);
  END LOOP;
  RETURN true;
END
$function$;

-- A role that can present a fence can also refuse every holder, with a very high one.
REVOKE ALL ON FUNCTION conclave_fencing.present(text, bigint) FROM PUBLIC;`;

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
export const POSTGRES_FENCE_MIGRATION: string = `DO $migration$ BEGIN
-- Concurrent migrations run one after the other.
PERFORM pg_catalog.pg_advisory_xact_lock(pg_catalog.hashtextextended('conclave_fencing', 0));

-- IF NOT EXISTS alone would require the privilege to create a schema, even if it exists.
IF NOT EXISTS (SELECT FROM pg_catalog.pg_namespace WHERE nspname = 'conclave_fencing') THEN
  CREATE SCHEMA IF NOT EXISTS conclave_fencing;
END IF;
${TABLES}
${BYPASS}
${PRESENT}
${REQUIRE}
END $migration$;
`;
