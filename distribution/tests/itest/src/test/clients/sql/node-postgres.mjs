// Uses node-postgres on the server that the PG* variables name, and prints what it returns.
import pg from "pg";

const pool = new pg.Pool({ options: "-c search_path=shop,public" });
const print = async (result) => console.log(JSON.stringify((await result).rows));
await print(pool.query("SELECT * FROM kinds ORDER BY id"));
const client = await pool.connect();
const query = { name: "orders", text: "SELECT * FROM orders WHERE id = ANY($1) AND placed < $2 ORDER BY id" };
await print(client.query({ ...query, values: [[1, 2], new Date("2024-01-15Z")] }));
await print(client.query({ ...query, values: [[2], new Date("2025-01-15Z")] }));
await client.query("BEGIN");
await print(client.query("INSERT INTO orders (id, customer) VALUES ($1, $2) RETURNING *", [4, "Bo"]));
await client.query("ROLLBACK");
await print(client.query("SELECT count(*) FROM orders"));
await client.query("SELECT nothing").catch((error) => console.log(error.code, error.position));
client.release();
await pool.end();
