-- Each line is a table, its number of rows, and the values of the row with the key i. Few values make every query select rows.
region 2: i, (ARRAY['EUROPE', 'ASIA'])[i]
nation 4: i, (ARRAY['FRANCE', 'GERMANY', 'INDIA', 'JAPAN'])[i], (i + 1) / 2
supplier 16: i, 'Supplier ' || i, 1 + i % 4, upto(900000) / 100.0, pick('prompt', 'fair', 'cheap', 'Customer has Complaints')
customer 60: i, 'Customer ' || i, upto(4), (10 + upto(4)) || '-555-' || i, upto(900000) / 100.0 - 1000, pick('BUILDING', 'MACHINERY')
part 20: i, pick('forest', 'navy') || ' ' || pick('green', 'rose'), 'Brand#' || upto(3), pick('PROMO', 'ECONOMY', 'MEDIUM') || ' ' || pick('BRASS', 'STEEL'), upto(10), pick('SM', 'MED', 'LG') || ' BOX'
partsupp 80: i, 1 + (i - 1) / 4, 1 + (i - 1) % 16, upto(100), upto(10000) / 100.0
orders 150: i, upto(40), pick('F', 'O'), upto(900000) / 100.0, date '1994-07-01' + upto(365), pick('1-URGENT', '2-HIGH', '3-MEDIUM'), 0, pick('none', 'by noon', 'special wrap requests')
lineitem 600: i, upto(150), 1 + (s - 1) / 4, 1 + (s - 1) % 16, upto(50), upto(90000) / 100.0, upto(10) / 100.0, upto(8) / 100.0, pick('R', 'A', 'N'), pick('F', 'O'), d, d + upto(30), d + upto(30), pick('DELIVER IN PERSON', 'NONE'), pick('AIR', 'MAIL', 'SHIP') FROM upto(80) s, CAST(date '1994-07-01' + upto(500) AS date) d
