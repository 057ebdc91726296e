CREATE TABLE shop.orders (id bigint PRIMARY KEY, customer text NOT NULL, amount numeric(10,2), placed timestamptz);
CREATE TABLE kinds (
  id int, "Part" smallint, flag boolean DEFAULT true, label varchar(20), ratio double precision, small real, day date,
  at timestamp, clock time, span interval, bytes bytea, uid uuid, doc jsonb, tags text[], counts int[],
  PRIMARY KEY ("Part", id));
CREATE TABLE pgbench_branches (bid int PRIMARY KEY, bbalance int);
CREATE TABLE pgbench_accounts (aid int PRIMARY KEY, bid int, abalance int);
INSERT INTO shop.orders VALUES (1, 'Ann', 10.5, '2024-01-01 10:00Z'), (2, 'Zoë', 7, '2024-02-01 10:00Z'), (3, 'Ann', NULL, NULL);
INSERT INTO kinds VALUES (1, 2, false, 'é', 0.1, 1.5, '2024-02-29', '2024-02-29 01:02:03.5', '04:05', '1 day 2 hours', '\x00ff',
  '00000000-0000-0000-0000-000000000001', '{"a": [1, null]}', '{x,"y z"}', '{1,NULL}');
INSERT INTO kinds (id, "Part") VALUES (2, 2);
INSERT INTO pgbench_branches VALUES (1, 0);
INSERT INTO pgbench_accounts SELECT n, 1, 0 FROM generate_series(1, 100) n;
CREATE INDEX by_customer ON shop.orders (customer, placed DESC);
CREATE VIEW large AS SELECT id, amount FROM shop.orders WHERE amount > 8;
CREATE MATERIALIZED VIEW revenue AS SELECT customer, sum(amount) AS total FROM shop.orders GROUP BY customer;
