"""Uses Python's drivers with their default settings on the server that the PG* variables name, and prints what they return."""
import asyncio
import datetime
import decimal
import io
import sys
import traceback

import asyncpg
import pandas
import psycopg
import psycopg.types
import psycopg2
import psycopg2.extras
import sqlalchemy as sa
from sqlalchemy import orm
from sqlalchemy.dialects import postgresql
from sqlalchemy.ext.asyncio import create_async_engine

KINDS = "SELECT * FROM kinds ORDER BY id"
CHECKS = []
check = CHECKS.append


def dbapi(connection):
    cursor = connection.cursor()
    cursor.execute(KINDS)
    print([(column.name, column.type_code) for column in cursor.description])
    print([[bytes(value) if isinstance(value, memoryview) else value for value in row] for row in cursor])
    cursor.execute("SET search_path = shop")
    for limit in range(7):  # psycopg 3 prepares the sixth
        cursor.execute(
            "SELECT id FROM orders WHERE id = ANY(%s) AND amount > %s AND placed < %s ORDER BY id LIMIT %s",
            ([1, 2], decimal.Decimal("1.5"), datetime.datetime(2025, 1, 1), limit))
    print(cursor.fetchall())
    cursor.execute("CREATE TABLE notes (id int PRIMARY KEY, note text)")
    connection.commit()
    cursor.executemany("INSERT INTO notes VALUES (%s, %s)", [(1, "it's"), (2, None)])
    connection.commit()
    cursor.execute("UPDATE notes SET note = %s WHERE id = %s RETURNING *", ("undone", 2))
    print(cursor.rowcount, cursor.fetchall())
    connection.rollback()
    with connection.cursor("named") as named:
        named.execute("SELECT * FROM shop.notes ORDER BY id")
        print(named.fetchmany(1), named.fetchall())
    cursor.execute("DROP TABLE notes")
    connection.commit()


@check
def psycopg_2():
    connection = psycopg2.connect("")
    dbapi(connection)
    out = io.StringIO()
    connection.cursor().copy_expert("COPY (SELECT * FROM orders ORDER BY id) TO STDOUT WITH CSV HEADER", out)
    print(out.getvalue())
    connection.reset()
    connection.close()


@check
def psycopg_3():
    with psycopg.connect() as connection:
        dbapi(connection)
        print(connection.execute("SELECT * FROM public.kinds ORDER BY id", binary=True).fetchall())
        print(psycopg.types.TypeInfo.fetch(connection, "int4"), psycopg.types.TypeInfo.fetch(connection, "hstore"))
        with connection.pipeline():
            cursors = [connection.execute("SELECT %s + 1", (n,)) for n in range(3)]
        print([cursor.fetchone() for cursor in cursors])


@check
async def asyncpg_pool():
    async with asyncpg.create_pool(min_size=1, server_settings={"search_path": "shop, public"}) as pool:
        print(await pool.fetch(KINDS))
        print(await pool.fetch('SELECT $1::"char" AS empty, $2::"char" AS letter', b"\0", b"r"))
        print(await pool.fetch("SELECT id FROM orders WHERE id = ANY($1) AND customer = $2 ORDER BY 1", [1, 3], "Ann"))
        async with pool.acquire() as connection, connection.transaction():
            print([row["id"] async for row in connection.cursor("SELECT id FROM orders ORDER BY id", prefetch=2)])
            await connection.executemany("UPDATE pgbench_branches SET bbalance = $1 WHERE bid = $2", [(5, 1), (0, 1)])


def reflect(connection):
    inspector = sa.inspect(connection)
    print(inspector.default_schema_name, inspector.get_schema_names(), inspector.get_view_names())
    print(inspector.get_materialized_view_names(), inspector.get_sequence_names(), inspector.get_enums())
    print(inspector.has_table("kinds"), inspector.has_table("orders"), inspector.has_schema("shop"))
    print([(column["name"], column["type"]) for column in inspector.get_columns("revenue")])
    for schema, name in (None, "kinds"), ("shop", "orders"), (None, "large"):
        print(sorted(inspector.get_table_names(schema)))
        for part in "columns pk_constraint foreign_keys indexes unique_constraints check_constraints table_comment".split():
            print(getattr(inspector, "get_" + part)(name, schema))
    return sa.Table("orders", sa.MetaData(), schema="shop", autoload_with=connection)


@check
def sqlalchemy_core():
    for driver in "psycopg2", "psycopg":
        with sa.create_engine(f"postgresql+{driver}://", pool_pre_ping=True).connect() as connection:
            orders = reflect(connection)
            query = sa.select(orders.c.customer, sa.func.avg(orders.c.amount)).where(orders.c.customer.ilike("a%"))
            print(connection.execute(query.group_by(orders.c.customer).limit(5)).all())


@check
async def sqlalchemy_asyncpg():
    engine = create_async_engine("postgresql+asyncpg://")
    async with engine.connect() as connection:
        print((await connection.execute(sa.text(KINDS))).all())
        await connection.run_sync(reflect)
    await engine.dispose()


@check
def sqlalchemy_orm():
    class Base(orm.DeclarativeBase):
        pass

    class Account(Base):
        __tablename__ = "accounts"
        id: orm.Mapped[int] = orm.mapped_column(primary_key=True, autoincrement=False)
        name: orm.Mapped[str] = orm.mapped_column(sa.String(20))
        opened: orm.Mapped[datetime.date] = orm.mapped_column(server_default="2024-01-01")

    engine = sa.create_engine("postgresql+psycopg://")
    Base.metadata.create_all(engine)
    with orm.Session(engine) as session:
        session.add_all([Account(id=1, name="Ann"), Account(id=2, name="Bo"), Account(id=3, name="Cy")])
        session.commit()
        session.get(Account, 1).name = "Anna"
        session.delete(session.get(Account, 2))
        upsert = postgresql.insert(Account).values(id=3, name="Cyd")
        session.execute(upsert.on_conflict_do_update(index_elements=["id"], set_={"name": upsert.excluded.name}))
        session.commit()
        print([(row.id, row.name, row.opened) for row in session.scalars(sa.select(Account).order_by(Account.id))])
        print(session.query(Account).filter(Account.name.in_(["Anna", "Bo"])).count())
    Base.metadata.drop_all(engine)


@check
def pandas_frames():
    engine = sa.create_engine("postgresql+psycopg2://")
    frame = pandas.read_sql_table("orders", engine, schema="shop").sort_values("id", ignore_index=True)
    print(frame.to_csv(), list(frame.dtypes))
    frame.to_sql("frame", engine)
    frame.to_sql("frame", engine, if_exists="replace", index=False)
    frame.to_sql("frame", engine, if_exists="append", index=False, method="multi")
    print(pandas.read_sql("SELECT * FROM frame ORDER BY id", engine).to_csv())
    with engine.begin() as connection:
        connection.exec_driver_sql("DROP TABLE frame")


failed = False
for function in CHECKS:
    print("#", function.__name__)
    try:
        result = function()
        if result:
            asyncio.run(result)
    except Exception:
        traceback.print_exc(limit=-2, file=sys.stdout, chain=False)
        failed = True
sys.exit(failed)
