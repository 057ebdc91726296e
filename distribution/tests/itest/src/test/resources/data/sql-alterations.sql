-- data/sql-7fb91bc7.tar.gz was made from this file, so lines may not change.
CREATE TABLE first_name (id int PRIMARY KEY, owner text NOT NULL, cents int NOT NULL, due timestamptz);
INSERT INTO first_name VALUES (1, 'a', 10, '2001-01-01Z'), (2, 'a', 20, now() + interval '1 day'), (3, 'b', 40, '2500-01-01Z');
CREATE INDEX by_cents ON first_name (cents DESC);
CREATE MATERIALIZED VIEW totals WITH (partitions = 2) AS SELECT owner, count(*) AS total FROM first_name GROUP BY 1;
CREATE MATERIALIZED VIEW largest AS SELECT max(total) FROM totals;
CREATE OR REPLACE MATERIALIZED VIEW totals AS SELECT owner, sum(cents) AS total FROM first_name GROUP BY 1;
CREATE MATERIALIZED VIEW overdue AS SELECT id FROM first_name WHERE due < now();
CREATE TABLE reminders (bill int) APPEND ONLY;
CREATE MATERIALIZED VIEW reminded AS SELECT r.bill, b.cents FROM reminders r JOIN first_name FOR SYSTEM_TIME AS OF now() b ON b.id = r.bill;
INSERT INTO reminders VALUES (1);
CREATE MATERIALIZED VIEW paused AS SELECT count(*) FROM first_name;
FLUSH;
ALTER MATERIALIZED VIEW paused PAUSE;
ALTER TABLE first_name RENAME TO bills;
INSERT INTO bills VALUES (4, 'b', 80, NULL);
FLUSH;
