-- Statements that run in order, one a line, on both PostgreSQL and Millrace.
create table p (id int primary key, name varchar(5) not null default 'none', price numeric(6,2), tags text[], at timestamp(0), doc jsonb)
insert into p values (1, 'one', 1.005, '{a,b}', '2024-01-01 10:00:00.6', '{"k": [1, 2]}'), (2, default, 2, null, null, '{}')
insert into p (price, id) select 3.5, '3'
insert into p (id, name) values (4, 'toolong')
insert into p (id, name) values (4, 'four     ')
insert into p (id, price) values (5, 10000)
insert into p (id, id) values (5, 5)
insert into p (id) values (5, 5)
insert into p (id, at) values (5, 5)
insert into p (nothing) values (5)
update p set price = price * 2, name = upper(name) where id in (1, 3)
update p q set name = default where q.id = 4
delete from p where price = 2
select * from p order by id
create view cheap (n) as select name, price from p where price < 5
select * from cheap c order by c.n

-- Column names
select 1, 'a', null, true, 1::int8, 1.5::real, 'a'::varchar, date '2024-01-01', interval '1' day, -id, id::text, (id), abs(id)::text from p where id = 1
select interval '-32767 days +2147482397:03:00', interval '-2562047788:00:54.775807', interval 'PT2147482397H', interval 'PT9000000000000S'
select interval '2562047788:00:54.775808'
select interval '99999999999:00'
select interval '1 day' * -2147483648, interval '1 mon' * -2147483648, interval '-2147483648 days' / 1, interval '1 us' * -9223372036854775808
select interval '-2147483648 mons -2147483648 days' - interval '-2147483648 mons -2147483648 days', interval '-1 us' - interval '1 us' * -9223372036854775808
select interval '0' - interval '-2147483648 days'
select date_bin('2562047788:00:54.775807', timestamp '2024-10-27 02:30', timestamp '2000-01-01')
select date_bin('106751991 days 5 hours', timestamp '2024-10-27 02:30', timestamp '2000-01-01')
select power(sqrt(1e3), -2), power(sqrt(1e3), 2), power(sqrt(10.0), 4), power(sqrt(0.1), 2), power(0.99999999999999999999, 3), power(0.001, -2)
select interval '1 day' * 2147483648
select interval '1 day' * -2147483648.5
select interval '1 us' * 9223372036854775808
select make_interval(0, 0, 0, 0, 0, 0, -9223372036854.775808)
select make_interval(0, 0, 0, 0, 0, 0, 9223372036854.775808)
select case when true then 1 end, case when true then 1 else id end, coalesce(1), nullif(1, 2), array[1], tags[1], exists(select), (select id), (select 1 x), trim(name), extract(year from at), at at time zone 'UTC', position('n' in name) from p where id = 1
select 1 "Mixed Case", 2 as select, 3 value, 4 as Ä, 5 as year, 6 source
values (1, 'a'), (2.5, null) order by 1 desc
select * from generate_series(1, 2), unnest(array['a'], array[1, 2]) with ordinality, lower('A') l order by 1, 3
select e, e.value, key, j.value from p, jsonb_array_elements(doc -> 'k') e, json_each('{"a": [ 1 ]}') j order by 1

-- Lexical structure and precedence
select /* a /* nested */ comment */ $$a'b$$, $x$ $$ $x$, E'\x41\101\u00e9\'''\q', 'a\b', 1.e1, .5, 2147483648, -2147483648, - - 1 -- end
select 2 + 3 * 4 ^ 2, -2 ^ 2, 2 ^ 3 ^ 2, 1 - 2 - 3, 1 + 2 || 'a', ~ 1 + 2, 1<-1, not 1 = 2 is null, 1 between 0 and 2 and false, -1::text is null
select 2 + 3 * 4 ^ 2, -2 ^ 2, 2 ^ 3 ^ 2, 1 - 2 - 3, 1 + 2 || 'a', ~ 1 + 2, 1<-1, not 1 = 2 is null, 1 between 0 and 2 and false, 'a' || 'b' like 'ab'
select ((select 1)), ((select 1) + 1), ((select 1) union (select 1)), 1 in ((select 1 union select 2)), 1 in ((select 2), 1), 1 = any ((select array[1])::int[])
select * from ((select 1 a) x cross join ((select 2 b)) y), ((select 3) union select 3) z
select 1 < 2 < 3
select 'open
select 1 +
select 1x

-- Names and scopes
select id from p, p
select id from p a, p b
select p.id from p q
select nothing from p
select * from nothing
select nothing(1)
select 1 + true
select 1 where 1
select 1::nothing
select true::date
select 'x'::int
select *
select * from p a join p b using (nothing)
select * from p a, (select a.id) b
select * from p a (b, c, d, e, f, g, h)
select (select 1, 2)
select (select id from p)
select -id id from p order by id
select -id id from p order by id + 0
select id % 2 id, count(*) from p group by id order by 1, 2
select id % 2 odd, count(*) from p group by odd order by odd
select id a, name a from p order by a
select id from p order by 2
select id from p order by 'a'
select distinct name from p order by id
select distinct on (name) id from p order by id
select name, price from p group by id order by id
select name from p group by price
select (select name) from p group by price
select count(*) from p where count(*) > 1
select sum(count(*)) from p
select rank() from p
select id from p where rank() over () = 1
select 1 from p having count(*) > 0
select from p
select distinct '{}'::json
select 1 union select 'a'::text
select 1 union select 1, 2
select null union select 1 order by 1
select '2' union all select 1
(select id from p order by id desc) limit 1
(select id from p) order by name desc, id
select id from p order by id offset 1 rows fetch first 1 row only
select id from p order by id limit null offset null
select 1 limit -1
select 1 offset -1
select case when id > 0 then 1 else 1 / (id - id) end from p
with p as (select 1 id), q as (select * from p) select * from q, (with p as (select 2 id) select * from p) r
with recursive n(i) as (select 1 union all select i + 1 from n) select * from n limit 3
with recursive n(i) as (select 1 union all select i + 0.5 from n where i < 2) select * from n
with recursive n(i) as (select 1 union all select max(i) from n) select * from n
with x as (select random() r) select a.r = b.r from x a, x b
select r = r from (select random() r) x where r >= 0
select (select (select p.id + q.id) from p q where q.id = 1) from p order by 1
select now() = current_timestamp, current_date = now()::date, pg_typeof(localtimestamp)::text
select || 'a'
select make_timestamptz(2024, 3, 31, 2, 30, 1.5, 'Europe/Berlin'), gcd(1.50, -2), gcd(0.0, 0)
select interval '-22988429 decade'
select a.id, count(*) from p a join p b on a.id < b.id group by a.id order by a.id

-- Reports over tables whose columns have the same names
create table cu (id int primary key, name text, region text, created timestamptz)
create table o (id int primary key, cu int, name text, amount numeric(8,2), created timestamptz, doc jsonb)
insert into cu values (1, 'a', 'n', '2024-01-01Z'), (2, 'b', 'n', '2024-02-01Z'), (3, 'c', null, '2024-02-02Z')
insert into o values (1, 1, 'x', 10, '2024-03-01 10:00Z', '{"t": ["a", "b"], "n": 1}'), (2, 1, 'y', 2.5, '2024-03-02 11:00Z', '{"t": []}'), (3, 2, 'x', null, '2024-04-01Z', null), (4, 9, 'z', 7, '2024-04-03Z', '{"n": 2}')
select cu.id, cu.name, count(o.id), coalesce(sum(o.amount), 0) total from cu left join o on o.cu = cu.id group by cu.id order by total desc, cu.id
select cu.name, o.name, max(o.created) from cu join o on o.cu = cu.id group by cu.name, o.name having max(o.created) > min(cu.created) order by cu.name, o.name
select cu.name, o.name, grouping(cu.name, o.name), count(*) from cu join o on o.cu = cu.id group by rollup (cu.name, o.name) order by 1, 2
select name from cu join o on o.cu = cu.id group by name
select cu.name as name from cu join o on o.cu = cu.id order by name
select date_trunc('month', o.created) created, count(*) from cu join o on o.cu = cu.id group by date_trunc('month', o.created) order by created
select distinct on (cu.id) cu.id, o.id, o.name from cu join o on o.cu = cu.id order by cu.id, o.created desc
select id, count(*) from cu full join o using (id) group by id order by id
select cu.region, sum(sum(o.amount)) over (order by cu.region), round(100.0 * count(*) / sum(count(*)) over (), 1) from cu join o on o.id = cu.id group by cu.region order by 1
select o.id, rank() over w, lag(o.amount, 1, 0) over w from o join cu on cu.id = o.cu window w as (partition by cu.id order by o.id) order by o.id
select cu.id, (select count(*) from o where o.cu = cu.id), (select name from o where cu = cu.id order by id limit 1) from cu group by cu.id order by 1
select cu.id, l.* from cu left join lateral (select o.id, o.name from o where o.cu = cu.id order by o.id desc limit 1) l on true order by cu.id
select o.id, t from o cross join lateral jsonb_array_elements_text(o.doc -> 't') t order by 1, 2
select o.doc ->> 'n' n, count(*) from o group by n order by n nulls first
select (doc ->> 'n')::int + 1, count(*) from o group by doc ->> 'n' order by 1
select d::date, count(o.id) from generate_series('2024-03-01'::timestamptz, '2024-03-03', '1 day') d left join o on o.created::date = d::date group by d order by d
select case when amount > 5 then 'big' else 'small' end size, count(*), string_agg(distinct name, ', ' order by name) from o group by 1 order by count(*) desc, size
select cu.*, count(*) from cu join o on o.cu = cu.id group by cu.id order by cu.id
select region, count(*) from cu group by region having count(*) > (select count(*) / 4 from o) order by sum(id)
select id from cu where (id, name) in (select cu, 'a' from o) or id > all (select cu from o where cu < 3) order by id
with t as (select cu id, sum(amount) total from o group by cu), m as (select avg(total) mean from t) select cu.name, t.total - m.mean from t join cu using (id), m order by 1
select name from cu union select name from o order by name desc limit 3 offset 1
select extract(year from o.created)::int y, to_char(o.created, 'YYYY-MM') m, count(distinct o.cu) from o, cu where cu.id = o.cu group by y, m order by y, m
select cu.id, jsonb_agg(jsonb_build_object('id', o.id, 'name', o.name) order by o.id) filter (where o.id is not null), array_agg(o.name order by o.id) from cu left join o on o.cu = cu.id group by cu.id order by cu.id
select public_cu.id from cu public_cu where not exists (select from o where o.cu = public_cu.id having count(*) > 0) order by 1
update o set amount = (select max(id) from cu where cu.id = o.cu) where cu in (select id from cu where region = 'n')
select o.amount from o order by o.id

-- Rows as JSON, records from JSON, named arguments, ties, periods, percentiles and regression
create table pairs (id int primary key, x float8, y float8, took interval)
insert into pairs values (1, 1, 2, '1 day'), (2, 2, 2, '3 hours'), (3, 3, 8, null), (4, null, 8, '1 mon'), (5, 6, 4, '0'), (6, 1, 2, '0')
select json_agg(t), jsonb_agg(t.*), json_agg(row_to_json(t)), array_to_json(array_agg(t)), json_object_agg(id, t) from (select id, took from pairs order by id) t
select to_json((id, (x, 'a'::text))), row_to_json(row(id)), json_build_object('row', a), jsonb_build_array(a, 1), (select to_jsonb(a)) from pairs a order by id
select a.id, to_json(b), (select row_to_json(b)) from pairs a left join pairs b on b.id = a.id + 3 order by 1
select count(distinct (x, y)), count((x, took)), count(a.*), count(distinct a) from pairs a
select count(b), count(distinct b.*), json_agg(b order by a.id) from pairs a left join pairs b on b.id = a.id + 4
select * from jsonb_to_recordset('[{"a": 1, "b": "x", "c": [1, null], "d": {"k": 1}, "e": 1.005}, {"a": "2", "b": [1], "c": "{3}", "d": null}, {"d": "s"}]') as t(a int, b text, c int[], d jsonb, e numeric(4,2))
select * from json_to_record('{"a": {"b":  1}, "on": "2024-01-02", "ok": true}') as (a json, "on" date, ok bool)
select id, t.* from pairs left join jsonb_to_recordset(case when id = 1 then '[{"a": 7}]'::jsonb end) t(a int) on true order by 1
select * from jsonb_to_record(null) t(a int)
select * from jsonb_to_recordset('[1]') t(a int)
select * from jsonb_to_recordset('[{"a": 1.5}]') t(a int)
select * from jsonb_to_recordset('[{"a": "abc"}]') t(a varchar(2))
select * from jsonb_to_recordset('[]') t
select doc['k'][0], doc['k']['-1'], doc[1], doc[null] from p order by id
select jsonb_path_query(doc, '$.k[*] ? (@ >= $least)', vars => '{"least": 2}'), doc @? '$.k', doc @@ '$.k[0] == 1', doc @@ '$.k', jsonb_path_match(doc, 'exists($.z)') from p
select make_interval(), make_interval(1, days => 2, secs := 1.5), make_date(day => 3, year => 2024, month => 2), jsonb_set('{}', '{a}', create_if_missing => false, replacement => '1')
select make_interval(days => 1, 2)
select make_interval(day => 1)
select make_date(year => 2024, day => 1)
select age(current_date - 3), pg_typeof(age(now())), pg_typeof(age(localtimestamp))
select y from pairs order by y fetch first 2 rows with ties
select y from pairs order by y desc offset 1 fetch next 3 rows with ties
select y from pairs order by y offset 1 fetch first 0 rows with ties
select y from pairs fetch first row with ties
select (a, b) overlaps (c, d) from unnest('{01:00,02:00,null}'::time[]) a, unnest('{01:00,03:00,null}'::time[]) b, unnest('{01:00,02:00,null}'::time[]) c, unnest('{02:00,04:00,null}'::time[]) d order by a, b, c, d
select (date '2024-01-01', interval '1 mon') overlaps (date '2024-01-31', date '2024-03-01'), (now(), interval '1 hour') overlaps (now() + interval '1 hour', interval '1 hour')
select percentile_cont(0.4) within group (order by took), percentile_cont(array[0, 0.9, null]) within group (order by took), percentile_cont(array[0.3, 1]) within group (order by x), percentile_disc(array[0.5, 1]) within group (order by id), any_value(1) from pairs
select corr(y, x)::real, covar_pop(y, x)::real, covar_samp(y, x)::real, regr_count(y, x), regr_avgx(y, x), regr_avgy(y, x), regr_slope(y, x)::real, regr_intercept(y, x)::real, regr_r2(y, x)::real, regr_sxx(y, x)::real, regr_sxy(y, x)::real, regr_syy(y, x)::real from pairs group by rollup (y) order by y
select corr(y, x) over w::real, regr_count(y, x) over w from pairs window w as (order by id rows 2 preceding) order by id
select (E' \t\n\x0b\f\r' || 't' || E' \t\n\x0b\f\r')::bool::text, (E' \t\n\x0b\f\r' || '1' || E' \t\n\x0b\f\r')::int4::text, (E' \t\n\x0b\f\r' || '1.5' || E' \t\n\x0b\f\r')::numeric::text, (E' \t\n\x0b\f\r' || '1.5' || E' \t\n\x0b\f\r')::float8::text, (E' \t\n\x0b\f\r' || 'inf' || E' \t\n\x0b\f\r')::float8::text, (E' \t\n\x0b\f\r' || '2024-01-02' || E' \t\n\x0b\f\r')::date::text, (E' \t\n\x0b\f\r' || 'infinity' || E' \t\n\x0b\f\r')::date::text, (E' \t\n\x0b\f\r' || '01:02' || E' \t\n\x0b\f\r')::time::text, (E' \t\n\x0b\f\r' || '1 day' || E' \t\n\x0b\f\r')::interval::text, (E' \t\n\x0b\f\r' || '{1}' || E' \t\n\x0b\f\r')::int4[]::text
select (chr(28) || 't')::bool
select (chr(28) || '1')::int4
select (chr(28) || '1.5')::numeric
select (chr(28) || '1.5')::float8
select (chr(28) || 'inf')::float8
select (chr(28) || '2024-01-02')::date
select (chr(28) || 'infinity')::date
select (chr(28) || '01:02')::time
select (chr(28) || '1 day')::interval
select (chr(28) || '{1}')::int4[]
select ('t' || chr(2))::bool
select ('1' || chr(2))::int4
select ('1.5' || chr(2))::numeric
select ('1.5' || chr(2))::float8
select ('inf' || chr(2))::float8
select ('2024-01-02' || chr(2))::date
select ('infinity' || chr(2))::date
select ('01:02' || chr(2))::time
select ('1 day' || chr(2))::interval
select ('{1}' || chr(2))::int4[]
