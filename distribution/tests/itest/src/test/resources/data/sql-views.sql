-- A view for each operator, with one statement on each line. SqlViews runs it, and data/sql-88073247.tar.gz was made from it,
-- so lines may not change. PostgreSQL runs the text after "-- as" in place of a statement that it lacks.
CREATE TABLE items (id int PRIMARY KEY, kind int, price numeric(8, 2), name text, weight float8, tags jsonb);
CREATE TABLE kinds (id int PRIMARY KEY, label text);
CREATE TABLE notes (kind int, note text);
CREATE TABLE clicks (id int, kind int, at timestamp, WATERMARK FOR at AS at - INTERVAL '5 seconds') APPEND ONLY; -- as CREATE TABLE clicks (id int, kind int, at timestamp)
CREATE TABLE rates (kind int, rate int, at timestamp, WATERMARK FOR at AS at) APPEND ONLY; -- as CREATE TABLE rates (kind int, rate int, at timestamp)
CREATE VIEW cheap AS SELECT * FROM items WHERE price < 20;
CREATE MATERIALIZED VIEW filtered AS SELECT id, upper(name) || '!' AS name, tags ->> 'k' AS k, CASE WHEN kind IN (1, 2) THEN price * 2 END AS twice FROM cheap;
CREATE MATERIALIZED VIEW grouped WITH (partitions = 3) AS SELECT kind, count(*) AS n, sum(price) AS total, avg(id) AS mean, min(name) AS least, max(price) AS most, count(DISTINCT name) AS names, sum(weight) AS weight, bool_or(id > 30) AS late, string_agg(name, ',' ORDER BY name) FILTER (WHERE id < 20) AS list FROM items GROUP BY 1 HAVING count(*) > 1;
CREATE MATERIALIZED VIEW overall AS SELECT count(*) AS n, max(at) AS latest, min(id) AS first, sum(kind) AS total, count(DISTINCT kind) AS kinds FROM clicks;
CREATE MATERIALIZED VIEW joined WITH (partitions = 6) AS SELECT i.id, k.label, n.note FROM items i JOIN kinds k ON k.id = i.kind FULL JOIN notes n ON n.kind = k.id AND i.id % 2 = 0;
CREATE MATERIALIZED VIEW unnoted AS SELECT id FROM items i WHERE NOT EXISTS (SELECT FROM notes WHERE kind = i.kind) AND kind IN (SELECT id FROM kinds);
CREATE MATERIALIZED VIEW united AS WITH c AS (SELECT DISTINCT kind FROM items) SELECT kind FROM c UNION ALL (SELECT kind FROM notes EXCEPT SELECT id FROM kinds);
CREATE MATERIALIZED VIEW dearest AS SELECT * FROM (SELECT id, kind, row_number() OVER (PARTITION BY kind ORDER BY price DESC, id) AS place FROM items) r WHERE place <= 2;
CREATE MATERIALIZED VIEW newest AS SELECT id, at FROM clicks ORDER BY at DESC, id LIMIT 3;
CREATE MATERIALIZED VIEW running AS SELECT id, sum(price) OVER (PARTITION BY kind ORDER BY id) AS total FROM items;
CREATE MATERIALIZED VIEW stacked AS SELECT n, count(*) AS kinds FROM grouped GROUP BY 1;
CREATE MATERIALIZED VIEW tumbling WITH (partitions = 2) AS SELECT kind, window_start, count(*) AS n FROM tumble(clicks, at, INTERVAL '25 seconds') GROUP BY 1, 2; -- as CREATE VIEW tumbling AS SELECT kind, date_bin('25 s', at, 'epoch'), count(*) FROM clicks GROUP BY 1, 2
CREATE MATERIALIZED VIEW hopping AS SELECT window_end, sum(id) AS total FROM hop(clicks, at, INTERVAL '20 seconds', INTERVAL '40 seconds') GROUP BY 1 EMIT ON WINDOW CLOSE; -- as CREATE VIEW hopping AS SELECT * FROM (SELECT date_bin('20 s', at, 'epoch') + i * interval '20 s' AS e, sum(id) FROM clicks, generate_series(1, 2) i GROUP BY 1) w WHERE e <= (SELECT max(at) FROM clicks) - interval '5 s'
CREATE MATERIALIZED VIEW sessions AS SELECT kind, window_start, window_end, count(*) AS n FROM session(clicks, at, INTERVAL '9 seconds', kind) GROUP BY 1, 2, 3; -- as CREATE VIEW sessions AS SELECT kind, min(at), max(at) + interval '9 s', count(*) FROM (SELECT *, sum(starts) OVER (PARTITION BY kind ORDER BY at) AS s FROM (SELECT *, CASE WHEN at < lag(at) OVER (PARTITION BY kind ORDER BY at) + interval '9 s' THEN 0 ELSE 1 END AS starts FROM clicks) a) b GROUP BY kind, s
CREATE MATERIALIZED VIEW nearby AS SELECT c.id, r.rate FROM clicks c LEFT JOIN rates r ON r.kind = c.kind AND r.at BETWEEN c.at - INTERVAL '15 seconds' AND c.at + INTERVAL '15 seconds';
CREATE MATERIALIZED VIEW rated WITH (idle_timeout_ms = 86400000) AS SELECT c.id, r.rate FROM clicks c JOIN rates FOR SYSTEM_TIME AS OF c.at r ON r.kind = c.kind; -- as CREATE VIEW rated AS SELECT c.id, r.rate FROM clicks c, LATERAL (SELECT rate FROM rates WHERE kind = c.kind AND at <= c.at ORDER BY at DESC LIMIT 1) r WHERE c.at < least((SELECT max(at) FROM clicks) - interval '5 s', (SELECT max(at) FROM rates))
CREATE SINK copy FROM kinds INTO TOPIC 'kinds-copy'; -- as SELECT
CREATE SOURCE copied (id int PRIMARY KEY, label text) FROM TOPIC 'kinds-copy'; -- as CREATE VIEW copied AS TABLE kinds
CREATE MATERIALIZED VIEW labels AS SELECT label, count(*) AS n FROM copied GROUP BY 1;
