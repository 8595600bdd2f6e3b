CREATE TABLE IF NOT EXISTS accounts (
  id integer PRIMARY KEY,
  credit_cents integer NOT NULL DEFAULT 0,
  rewarded_at timestamptz
);

-- An order is stored before it is charged. Once it is paid, it also has a row in sales.
CREATE TABLE IF NOT EXISTS orders (
  reservation text PRIMARY KEY,
  account integer NOT NULL REFERENCES accounts,
  seats text[] NOT NULL,
  cents integer NOT NULL, -- the amount to charge
  credit_cents integer NOT NULL, -- the rest of the price, which was taken from the account
  state text NOT NULL DEFAULT 'pending' CHECK (state IN ('pending', 'paid', 'declined')),
  placed_at timestamptz NOT NULL DEFAULT now()
);
CREATE INDEX IF NOT EXISTS orders_seats ON orders USING gin (seats);
CREATE INDEX IF NOT EXISTS orders_pending ON orders (placed_at) WHERE state = 'pending';

CREATE TABLE IF NOT EXISTS sales (
  id serial PRIMARY KEY,
  reservation text NOT NULL UNIQUE,
  account integer NOT NULL REFERENCES accounts,
  cents integer NOT NULL,
  ticket text,
  is_rewarded boolean NOT NULL DEFAULT false
);

CREATE TABLE IF NOT EXISTS seats (id text PRIMARY KEY, sale integer REFERENCES sales);

CREATE TABLE IF NOT EXISTS outbox (id serial PRIMARY KEY, event text NOT NULL);
