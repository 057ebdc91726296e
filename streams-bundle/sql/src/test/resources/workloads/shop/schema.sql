CREATE TABLE customers (id bigint PRIMARY KEY, name text NOT NULL, email text, country text, referred_by bigint, created_at timestamptz NOT NULL, birthday date, profile jsonb);
CREATE TABLE products (id int PRIMARY KEY, name text NOT NULL, category text, price numeric(10,2) NOT NULL, stock int NOT NULL, tags text[], active boolean NOT NULL);
CREATE TABLE orders (id bigint PRIMARY KEY, customer_id bigint NOT NULL, status text NOT NULL, total numeric(12,2) NOT NULL, coupon text, created_at timestamptz NOT NULL, shipped_at timestamptz);
CREATE TABLE order_items (id bigint PRIMARY KEY, order_id bigint NOT NULL, product_id int NOT NULL, quantity int NOT NULL, unit_price numeric(10,2) NOT NULL);
CREATE TABLE payments (id bigint PRIMARY KEY, order_id bigint NOT NULL, amount numeric(12,2) NOT NULL, method text NOT NULL, status text NOT NULL, paid_at timestamptz NOT NULL);
CREATE TABLE subscriptions (id bigint PRIMARY KEY, customer_id bigint NOT NULL, plan text NOT NULL, mrr numeric(10,2) NOT NULL, seats int NOT NULL, started_on date NOT NULL, canceled_on date);
CREATE TABLE events (id bigint PRIMARY KEY, customer_id bigint, name text NOT NULL, url text, properties jsonb, occurred_at timestamptz NOT NULL);
CREATE TABLE reviews (id bigint PRIMARY KEY, product_id int NOT NULL, customer_id bigint NOT NULL, rating smallint NOT NULL, body text, created_at timestamptz NOT NULL);
