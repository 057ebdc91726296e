-- One round of changes to the tables of sql-views.sql. @ is the number of the round, from 0.
INSERT INTO items SELECT i, nullif(i * 7 % 6, 5), i * 37 % 41 * 0.75, 'n' || i % 9, i * 0.25, jsonb_build_object('k', i % 3) FROM generate_series(@ * 20, @ * 20 + 19) i;
UPDATE items SET kind = (kind + 1) % 7, price = price + 1 WHERE id % 5 = @ % 5;
DELETE FROM items WHERE id % 7 = @ % 7;
INSERT INTO kinds VALUES (@ * 2, 'k' || @), (@ * 2 + 1, NULL);
UPDATE kinds SET label = 'u' || @ WHERE id = @;
DELETE FROM kinds WHERE id = @ - 3;
INSERT INTO notes VALUES (@ % 7, 'a'), (@ % 7, 'a'), (9, 'b' || @);
DELETE FROM notes WHERE kind = (@ + 5) % 7;
INSERT INTO rates SELECT i % 3, i, timestamp '2026-01-01' + i * interval '6 s' + interval '0.5 s' FROM generate_series(@ * 10, @ * 10 + 9) i;
INSERT INTO clicks SELECT i, i * i / 3 % 4, timestamp '2026-01-01' + (i * 2 - i % 2 * 3) * interval '1 s' FROM generate_series(@ * 30, @ * 30 + 29) i;
