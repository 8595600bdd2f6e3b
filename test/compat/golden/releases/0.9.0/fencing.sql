DO $migration$
DECLARE
  installed integer := 0;
BEGIN
-- Concurrent migrations run one after the other.
PERFORM pg_catalog.pg_advisory_xact_lock(pg_catalog.hashtextextended('conclave_fencing', 0));

-- IF NOT EXISTS alone would require the privilege to create a schema, even if it exists.
IF NOT EXISTS (SELECT FROM pg_catalog.pg_namespace WHERE nspname = 'conclave_fencing') THEN
  CREATE SCHEMA IF NOT EXISTS conclave_fencing;
END IF;

-- Locking the schema refreshes the cached definitions, which may be from before the wait.
PERFORM pg_catalog.pg_get_object_address('schema', '{conclave_fencing}', '{}');
IF pg_catalog.to_regprocedure('conclave_fencing.schema_version()') IS NOT NULL THEN
  installed := conclave_fencing.schema_version();
END IF;
IF installed > 1 THEN
  RAISE NOTICE 'conclave_fencing has version %, skipping version 1', installed;
  RETURN;
END IF;

CREATE OR REPLACE FUNCTION conclave_fencing.bypass() RETURNS boolean
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $function$
  SELECT set_config('conclave_fencing.transaction', pg_current_xact_id()::text, true) IS NOT NULL
$function$;

CREATE OR REPLACE FUNCTION conclave_fencing.store_fence() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET enable_seqscan = off SET jit = off AS $function$
DECLARE
  detail text;
BEGIN
  -- Fires again after the application's deferred constraints. They may wait for another
  -- transaction of this holder, whose commit also needs the fence's row.
  IF NOT NEW.is_requeued THEN
    PERFORM conclave_fencing.check_trigger();
    -- Unlike UPDATE, this takes no predicate lock.
    INSERT INTO conclave_fencing.slots VALUES (NEW.*)
      ON CONFLICT (digest, side, slot) DO UPDATE
      SET name = excluded.name, fence = excluded.fence, is_requeued = true;
    RETURN NULL;
  END IF;
  BEGIN
    -- Since present() returned, only the same holder can have written this row.
    INSERT INTO conclave_fencing.fences VALUES (NEW.digest, NEW.name, NEW.fence, NEW.side)
      ON CONFLICT (digest) DO UPDATE
      SET fence = excluded.fence, side = excluded.side, stored_at = excluded.stored_at
      WHERE fences.fence < excluded.fence;
    EXCEPTION WHEN serialization_failure THEN
      GET STACKED DIAGNOSTICS detail = PG_EXCEPTION_DETAIL;
      IF detail <> '' THEN RAISE; END IF;
  END;
  RETURN NULL;
END
$function$;

CREATE OR REPLACE FUNCTION conclave_fencing.delete_slots() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET enable_seqscan = off SET jit = off AS $function$
BEGIN
  DELETE FROM conclave_fencing.slots WHERE digest = OLD.digest;
  RETURN NULL;
END
$function$;

IF pg_catalog.to_regclass('conclave_fencing.fences') IS NULL THEN
  -- The highest fence of each name. The key is a digest, because index entries have a size limit.
  CREATE TABLE conclave_fencing.fences (
    digest bytea PRIMARY KEY,
    name text NOT NULL,
    fence bigint NOT NULL,
    side boolean NOT NULL,
    stored_at timestamptz NOT NULL DEFAULT now()
  );
  CREATE TRIGGER delete_slots AFTER DELETE ON conclave_fencing.fences
    FOR EACH ROW EXECUTE FUNCTION conclave_fencing.delete_slots();

  -- Each transaction writes the first free slot on its holder's side, with the name if it is new.
  -- Holders alternate sides, so a successor checks one side while it writes the other.
  CREATE TABLE conclave_fencing.slots (
    digest bytea,
    side boolean,
    slot integer,
    name text,
    fence bigint,
    is_requeued boolean NOT NULL DEFAULT false,
    PRIMARY KEY (digest, side, slot)
  );
  -- The condition excludes rows that are restored or replicated.
  CREATE CONSTRAINT TRIGGER store_fence AFTER INSERT OR UPDATE ON conclave_fencing.slots
    INITIALLY DEFERRED FOR EACH ROW
    WHEN (NEW.name IS NOT NULL AND (pg_catalog.pg_trigger_depth() > 0
      OR pg_catalog.current_setting('conclave_fencing.presented', true) <> ''))
    EXECUTE FUNCTION conclave_fencing.store_fence();
  ALTER TABLE conclave_fencing.slots ENABLE ALWAYS TRIGGER store_fence;

  -- Sequences ignore snapshots and rollbacks. No slot is higher than this one's value.
  CREATE SEQUENCE conclave_fencing.last_slot MINVALUE 0;
  -- Each has the hash of a holder that has outdated a successor's snapshot.
  FOR mark IN 0..63 LOOP
    EXECUTE pg_catalog.format(
      'CREATE SEQUENCE conclave_fencing.superseded_%s MINVALUE -9223372036854775808', mark);
  END LOOP;
END IF;

-- The fences of the name's open transactions. One lock gives the fence, and another confirms it.
-- The planner expects one lock, and would compare all pairs.
CREATE OR REPLACE FUNCTION conclave_fencing.announced(name text) RETURNS SETOF bigint
LANGUAGE sql SET enable_nestloop = off AS $function$
  WITH held AS (
    SELECT DISTINCT (classid::bigint << 32) | objid::bigint AS key FROM pg_catalog.pg_locks
      WHERE locktype = 'advisory' AND objsubid = 1 AND mode = 'ShareLock'
      AND database = (SELECT oid FROM pg_catalog.pg_database WHERE datname = current_database()))
  SELECT key # 7165066905520535141 FROM held
    WHERE hashtextextended('conclave_fencing/' || name COLLATE "C", key # 7165066905520535141) IN (SELECT key FROM held)
    ORDER BY 1 DESC
$function$;

CREATE OR REPLACE FUNCTION conclave_fencing.await_holder(name text, fence bigint) RETURNS void
LANGUAGE plpgsql AS $function$
BEGIN
  PERFORM pg_advisory_xact_lock(hashtextextended('conclave_fencing/' || name COLLATE "C", fence));
  RAISE no_data_found; EXCEPTION WHEN no_data_found THEN NULL;
END
$function$;

-- Raises serialization_failure if the snapshot lacks the latest fence. Takes no predicate lock.
CREATE OR REPLACE FUNCTION conclave_fencing.has_fence(key bytea) RETURNS boolean
LANGUAGE plpgsql AS $function$
BEGIN
  BEGIN
    INSERT INTO conclave_fencing.fences VALUES (key, '', 0, false) ON CONFLICT DO NOTHING;
    IF NOT FOUND THEN RETURN true; END IF;
    RAISE no_data_found; EXCEPTION WHEN no_data_found THEN NULL;
  END;
  RETURN false;
END
$function$;

-- Tools that load data disable all triggers, and enable them again without ALWAYS.
CREATE OR REPLACE FUNCTION conclave_fencing.check_trigger() RETURNS void
LANGUAGE plpgsql AS $function$
BEGIN
  PERFORM FROM pg_trigger
    WHERE tgrelid = 'conclave_fencing.slots'::regclass AND tgname = 'store_fence'
    AND (tgenabled = 'A'
      OR tgenabled = 'O' AND current_setting('session_replication_role') <> 'replica');
  IF NOT FOUND THEN
    RAISE object_not_in_prerequisite_state USING
      MESSAGE = 'the fence cannot be stored, because the trigger store_fence is disabled',
      HINT = 'Run ALTER TABLE conclave_fencing.slots ENABLE ALWAYS TRIGGER store_fence.';
  END IF;
END
$function$;

CREATE OR REPLACE FUNCTION conclave_fencing.refuse(name text, fence bigint, highest bigint) RETURNS void
LANGUAGE plpgsql AS $function$
BEGIN
  RAISE SQLSTATE 'ZF001' USING
    MESSAGE = format('fence %s of %s is stale: %s', fence, to_json(name),
      coalesce('the highest fence is ' || highest, 'a higher fence has been presented')),
    HINT = 'Acquire the lock again. If every holder is refused, the cluster may have been replaced by an '
      'empty one: stop the old holders, then run DELETE FROM conclave_fencing.fences.';
END
$function$;

CREATE OR REPLACE FUNCTION conclave_fencing.present(name text, fence bigint) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET enable_seqscan = off SET jit = off AS $function$
#variable_conflict use_column
DECLARE
  key bytea := sha256(convert_to(name, 'UTF8'));
  name_lock bigint := hashtextextended('conclave_fencing/' || name COLLATE "C", 0);
  -- This transaction's presentations, latest first. Trying a lock does not reveal them.
  presented text COLLATE "C" := coalesce(current_setting('conclave_fencing.presented', true), '');
  entry text COLLATE "C" := format('%s/%s/%s ', name_lock, fence, pg_current_xact_id());
  earlier integer := strpos(presented, name_lock::text);
  has_snapshot boolean := current_setting('transaction_isolation') NOT LIKE 'read %';
  is_new boolean := false;
  is_alone boolean;
  other bigint;
  highest bigint;
  stored_side boolean;
  holder bigint;
  choice integer;
  own_slot integer := 0;
  detail text;
BEGIN
  IF name IS NULL OR name = '' OR fence IS NULL OR fence < 1 THEN
    RAISE invalid_parameter_value USING MESSAGE = format(
      'expected a name and a positive fence; received %L and %L', name, fence);
  ELSIF earlier > 0 AND earlier = strpos(presented, entry) THEN
    RETURN true;
  END IF;
  presented := set_config('conclave_fencing.presented', entry || presented, true);

  -- Fails if a successor is waiting for this holder.
  IF NOT (pg_try_advisory_xact_lock_shared(fence # 7165066905520535141)
      AND pg_try_advisory_xact_lock_shared(hashtextextended('conclave_fencing/' || name COLLATE "C", fence))) THEN
    PERFORM conclave_fencing.refuse(name, fence, NULL);
  END IF;

  -- Repeats once, with the name's lock, if the fence turns out to be new.
  LOOP
    BEGIN
      is_alone := earlier = 0 AND pg_try_advisory_xact_lock(name_lock);
      RAISE no_data_found; EXCEPTION WHEN no_data_found THEN NULL;
    END;
    IF NOT is_alone THEN
      FOR other IN SELECT conclave_fencing.announced(name) LOOP
        IF other > fence THEN
          PERFORM conclave_fencing.refuse(name, fence, other);
        ELSIF other < fence THEN
          PERFORM conclave_fencing.await_holder(name, other);
        END IF;
      END LOOP;
    END IF;
    IF (CASE WHEN has_snapshot THEN conclave_fencing.has_fence(key) ELSE true END) THEN
      SELECT fence, side, hashtextextended(xmin::text, name_lock # fence)
        INTO highest, stored_side, holder
        FROM conclave_fencing.fences WHERE digest = key FOR KEY SHARE;
    END IF;
    EXIT WHEN is_new OR highest >= fence;
    is_new := true;
    PERFORM conclave_fencing.check_trigger();
    PERFORM pg_advisory_xact_lock_shared(name_lock);
  END LOOP;

  IF highest > fence THEN
    PERFORM conclave_fencing.refuse(name, fence, highest);
  ELSIF highest < fence THEN
    PERFORM conclave_fencing.await_holder(name, highest);
    IF has_snapshot THEN
      BEGIN
        INSERT INTO conclave_fencing.slots
          SELECT key, stored_side, generate_series(0, (SELECT last_value FROM conclave_fencing.last_slot))
          ON CONFLICT DO NOTHING;
        RAISE no_data_found; EXCEPTION WHEN no_data_found THEN NULL;
      WHEN serialization_failure THEN
        -- Unlike random(), this leaves the session's seed alone.
        choice := hashtext(entry) & 1;
        PERFORM setval(('conclave_fencing.superseded_'
      || 2 * abs((holder >> 32 * choice) % 32) + choice)::regclass, holder);
        RAISE;
      END;
    END IF;
  -- The function behind pg_sequences needs no dynamic SQL. A NULL only means that there is no mark.
  ELSIF holder = pg_sequence_last_value(('conclave_fencing.superseded_'
      || 2 * abs((holder >> 32 * 0) % 32) + 0)::regclass)
      OR holder = pg_sequence_last_value(('conclave_fencing.superseded_'
      || 2 * abs((holder >> 32 * 1) % 32) + 1)::regclass) THEN
    PERFORM conclave_fencing.refuse(name, fence, NULL);
  END IF;

  LOOP
    BEGIN
      IF pg_try_advisory_xact_lock(hashint4extended(own_slot, name_lock)) THEN
        INSERT INTO conclave_fencing.slots
          VALUES (key, coalesce(stored_side <> (highest < present.fence), false), own_slot,
            CASE WHEN is_new THEN present.name END, present.fence)
          ON CONFLICT (digest, side, slot) DO UPDATE
          SET name = excluded.name, fence = excluded.fence, is_requeued = false;
        EXIT;
      END IF;
    EXCEPTION WHEN serialization_failure THEN
      GET STACKED DIAGNOSTICS detail = PG_EXCEPTION_DETAIL;
      IF detail <> '' THEN RAISE; END IF;
    END;
    own_slot := own_slot + 1;
    WHILE own_slot > (SELECT last_value FROM conclave_fencing.last_slot) LOOP
      PERFORM nextval('conclave_fencing.last_slot');
    END LOOP;
  END LOOP;
  RETURN set_config('conclave_fencing.transaction', pg_current_xact_id()::text, true) IS NOT NULL;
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
  -- Sorted, so that two commits cannot deadlock.
  FOR name IN SELECT given FROM unnest(names) AS given ORDER BY given COLLATE "C" LOOP
    PERFORM conclave_fencing.present(name, fence);
  END LOOP;
  RETURN true;
END
$function$;

-- A role that can present a fence can also refuse every holder, with a very high one.
REVOKE ALL ON FUNCTION conclave_fencing.present(text, bigint),
  conclave_fencing.store_fence(), conclave_fencing.delete_slots() FROM PUBLIC;

CREATE OR REPLACE FUNCTION conclave_fencing.refuse_write() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $function$
BEGIN
  RAISE SQLSTATE 'ZF002' USING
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
$function$;

IF installed < 1 THEN
  CREATE OR REPLACE FUNCTION conclave_fencing.schema_version() RETURNS integer
  LANGUAGE sql AS 'SELECT 1';
  GRANT EXECUTE ON FUNCTION conclave_fencing.schema_version() TO PUBLIC;
  BEGIN
    EXECUTE (
      SELECT pg_catalog.format('ALTER FUNCTION conclave_fencing.schema_version() OWNER TO %I',
        pg_catalog.pg_get_userbyid(proowner))
      FROM pg_catalog.pg_proc WHERE oid = pg_catalog.to_regprocedure('conclave_fencing.bypass()')
      LIMIT 1);
  EXCEPTION WHEN insufficient_privilege THEN NULL;
  END;
END IF;
END $migration$;
