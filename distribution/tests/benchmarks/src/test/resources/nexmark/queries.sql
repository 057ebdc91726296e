-- The Nexmark queries. [[a ~ b]] stands for a in Millrace's dialect and for b in Flink's.
-- A heading names the query. It lists the key of a result whose rows change, and says whether event time matters.
-- Left out: q6 (Flink cannot run it), q10 (writes files), q12 and q13 (processing time, so results differ between runs).

-- q0: every bid
SELECT auction, bidder, price, ts, extra FROM bid;

-- q1: prices in another currency
SELECT auction, bidder, 0.908 * price AS price, ts, extra FROM bid;

-- q2: the bids of a few auctions
SELECT auction, price FROM bid WHERE mod(auction, 123) = 0;

-- q3: who sells in one category in three states
SELECT p.name, p.city, p.state, a.id FROM auction a JOIN person p ON a.seller = p.id
WHERE a.category = 10 AND p.state IN ('OR', 'ID', 'CA');

-- q4 key(category): the average winning price of each category. Flink's average of integers is an integer.
SELECT category, [[trunc(avg(winning)) ~ avg(winning)]] AS average FROM (
  SELECT a.category, max(b.price) AS winning FROM auction a JOIN bid b ON a.id = b.auction
  WHERE b.ts BETWEEN a.ts AND a.expires GROUP BY a.id, a.category) w
GROUP BY category;

-- q5 event-time: the auctions with the most bids in each hopping window
WITH counts AS (
  SELECT auction, count(*) AS bids, window_start, window_end
  FROM TABLE(HOP(TABLE bid, DESCRIPTOR(ts), INTERVAL '2' SECOND, INTERVAL '10' SECOND))
  GROUP BY auction, window_start, window_end)
SELECT c.auction, c.bids FROM counts c
JOIN (SELECT max(bids) AS most, window_start, window_end FROM counts GROUP BY window_start, window_end) m
  ON c.window_start = m.window_start AND c.window_end = m.window_end AND c.bids >= m.most
[[EMIT ON WINDOW CLOSE ~ ]];

-- q7 event-time: the highest bids of each tumbling window
SELECT b.auction, b.price, b.bidder, b.ts, b.extra FROM bid b
JOIN (SELECT max(price) AS highest, window_end FROM TABLE(TUMBLE(TABLE bid, DESCRIPTOR(ts), INTERVAL '10' SECOND))
      GROUP BY window_start, window_end) w ON b.price = w.highest
WHERE b.ts BETWEEN w.window_end - INTERVAL '10' SECOND AND w.window_end
[[EMIT ON WINDOW CLOSE ~ ]];

-- q8 event-time: persons who opened an auction in the window in which they registered
SELECT p.id, p.name, p.window_start AS opened
FROM (SELECT id, name, window_start, window_end FROM TABLE(TUMBLE(TABLE person, DESCRIPTOR(ts), INTERVAL '10' SECOND))
      GROUP BY id, name, window_start, window_end) p
JOIN (SELECT seller, window_start, window_end FROM TABLE(TUMBLE(TABLE auction, DESCRIPTOR(ts), INTERVAL '10' SECOND))
      GROUP BY seller, window_start, window_end) a
  ON p.id = a.seller AND p.window_start = a.window_start AND p.window_end = a.window_end
[[EMIT ON WINDOW CLOSE ~ ]];

-- q9 key(id): each auction with its winning bid
SELECT id, item, description, initial_bid, reserve, ts, expires, seller, category, extra, bidder, price, bid_ts, bid_extra
FROM (
  SELECT a.id, a.item, a.description, a.initial_bid, a.reserve, a.ts, a.expires, a.seller, a.category, a.extra,
    b.bidder, b.price, b.ts AS bid_ts, b.extra AS bid_extra,
    row_number() OVER (PARTITION BY a.id ORDER BY b.price DESC, b.ts) AS place
  FROM auction a JOIN bid b ON a.id = b.auction WHERE b.ts BETWEEN a.ts AND a.expires) ranked
WHERE place <= 1;

-- q11 event-time: the bids in each session of a bidder
-- Flink continues a session after a pause of exactly the gap, where Millrace starts a new one.
[[SELECT bidder, count(*) AS bids, window_start AS opened, window_end - INTERVAL '1 millisecond' AS closed
  FROM session(bid, ts, INTERVAL '10.001 seconds', bidder) GROUP BY bidder, window_start, window_end EMIT ON WINDOW CLOSE
~ SELECT bidder, count(*) AS bids, SESSION_START(ts, INTERVAL '10' SECOND) AS opened,
    SESSION_END(ts, INTERVAL '10' SECOND) AS closed
  FROM bid GROUP BY bidder, SESSION(ts, INTERVAL '10' SECOND)]];

-- q14: computed columns
SELECT auction, bidder, 0.908 * price AS price,
  CASE WHEN extract(HOUR FROM ts) BETWEEN 8 AND 18 THEN 'light'
       WHEN extract(HOUR FROM ts) <= 6 OR extract(HOUR FROM ts) >= 20 THEN 'night' ELSE 'other' END AS time_of_day,
  ts, extra, char_length(extra) - char_length(replace(extra, 'c', '')) AS letters
FROM bid WHERE 0.908 * price > 1000000 AND 0.908 * price < 50000000;

-- q15 key(bid_date): distinct bidders and auctions by day and price range
SELECT CAST(ts AS date) AS bid_date, count(*) AS bids,
  count(*) FILTER (WHERE price < 10000) AS low_bids,
  count(*) FILTER (WHERE price >= 10000 AND price < 1000000) AS middle_bids,
  count(*) FILTER (WHERE price >= 1000000) AS high_bids,
  count(DISTINCT bidder) AS bidders,
  count(DISTINCT bidder) FILTER (WHERE price < 10000) AS low_bidders,
  count(DISTINCT bidder) FILTER (WHERE price >= 10000 AND price < 1000000) AS middle_bidders,
  count(DISTINCT bidder) FILTER (WHERE price >= 1000000) AS high_bidders,
  count(DISTINCT auction) AS auctions,
  count(DISTINCT auction) FILTER (WHERE price < 10000) AS low_auctions,
  count(DISTINCT auction) FILTER (WHERE price >= 10000 AND price < 1000000) AS middle_auctions,
  count(DISTINCT auction) FILTER (WHERE price >= 1000000) AS high_auctions
FROM bid GROUP BY CAST(ts AS date);

-- q16 key(channel, bid_date): the same for each channel
SELECT channel, CAST(ts AS date) AS bid_date, max(ts) AS latest, count(*) AS bids,
  count(*) FILTER (WHERE price < 10000) AS low_bids,
  count(*) FILTER (WHERE price >= 10000 AND price < 1000000) AS middle_bids,
  count(*) FILTER (WHERE price >= 1000000) AS high_bids,
  count(DISTINCT bidder) AS bidders,
  count(DISTINCT bidder) FILTER (WHERE price < 10000) AS low_bidders,
  count(DISTINCT bidder) FILTER (WHERE price >= 10000 AND price < 1000000) AS middle_bidders,
  count(DISTINCT bidder) FILTER (WHERE price >= 1000000) AS high_bidders,
  count(DISTINCT auction) AS auctions,
  count(DISTINCT auction) FILTER (WHERE price < 10000) AS low_auctions,
  count(DISTINCT auction) FILTER (WHERE price >= 10000 AND price < 1000000) AS middle_auctions,
  count(DISTINCT auction) FILTER (WHERE price >= 1000000) AS high_auctions
FROM bid GROUP BY channel, CAST(ts AS date);

-- q17 key(auction, bid_date): the prices of each auction by day
SELECT auction, CAST(ts AS date) AS bid_date, count(*) AS bids,
  count(*) FILTER (WHERE price < 10000) AS low_bids,
  count(*) FILTER (WHERE price >= 10000 AND price < 1000000) AS middle_bids,
  count(*) FILTER (WHERE price >= 1000000) AS high_bids,
  min(price) AS lowest, max(price) AS highest, [[trunc(avg(price)) ~ avg(price)]] AS average, sum(price) AS total
FROM bid GROUP BY auction, CAST(ts AS date);

-- q18 key(auction, bidder) event-time: the last bid of each bidder in each auction
SELECT auction, bidder, price, channel, url, ts, extra FROM (
  SELECT auction, bidder, price, channel, url, ts, extra,
    row_number() OVER (PARTITION BY bidder, auction ORDER BY ts DESC) AS place FROM bid) ranked
WHERE place <= 1;

-- q19 key(auction, place): the ten highest bids of each auction
SELECT auction, bidder, price, channel, url, ts, extra, place FROM (
  SELECT auction, bidder, price, channel, url, ts, extra,
    row_number() OVER (PARTITION BY auction ORDER BY price DESC, ts) AS place FROM bid) ranked
WHERE place <= 10;

-- q20: the bids in one category, with their auctions
SELECT b.auction, b.bidder, b.price, b.channel, b.url, b.ts, b.extra, a.item, a.description, a.initial_bid, a.reserve,
  a.ts AS auction_ts, a.expires, a.seller, a.category, a.extra AS auction_extra
FROM bid b JOIN auction a ON b.auction = a.id WHERE a.category = 10;

-- q21: the ID of a bid's channel, from a regular expression
SELECT auction, bidder, price, channel,
  CASE lower(channel) WHEN 'apple' THEN '0' WHEN 'google' THEN '1' WHEN 'facebook' THEN '2' WHEN 'baidu' THEN '3'
    ELSE [[substring(url FROM '(?:&|^)channel_id=([^&]*)') ~ regexp_extract(url, '(?:&|^)channel_id=([^&]*)', 1)]] END AS channel_id
FROM bid
WHERE [[substring(url FROM '(?:&|^)channel_id=([^&]*)') ~ regexp_extract(url, '(?:&|^)channel_id=([^&]*)', 1)]] IS NOT NULL
  OR lower(channel) IN ('apple', 'google', 'facebook', 'baidu');

-- q22: the directories of a bid's URL
SELECT auction, bidder, price, channel,
  [[split_part(url, '/', 4) ~ split_index(url, '/', 3)]] AS dir1,
  [[split_part(url, '/', 5) ~ split_index(url, '/', 4)]] AS dir2,
  [[split_part(url, '/', 6) ~ split_index(url, '/', 5)]] AS dir3
FROM bid;
