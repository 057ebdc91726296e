"""Connects Apache Superset to the server that the PG* variables name, as a user does, and prints what its API returns."""
import contextlib
import io
import logging
import os
import pathlib
import tempfile
import warnings

directory = tempfile.TemporaryDirectory()
home = pathlib.Path(directory.name)
(home / "config.py").write_text("SECRET_KEY = 'only-for-this-test'\nWTF_CSRF_ENABLED = TALISMAN_ENABLED = RATELIMIT_ENABLED = False\n")
os.environ.update(SUPERSET_HOME=str(home), SUPERSET_CONFIG_PATH=str(home / "config.py"), SCARF_ANALYTICS="false")
warnings.simplefilter("ignore")
logging.disable()

with contextlib.redirect_stdout(io.StringIO()):
    from superset.app import create_app

    app = create_app()
with app.app_context():
    from flask_appbuilder import Model
    from superset import appbuilder, db, security_manager

    Model.metadata.create_all(db.engine)
    appbuilder.add_permissions(update_perms=True)
    role = security_manager.add_role("Admin")
    security_manager.create_custom_permissions()
    role.permissions = db.session.query(security_manager.permissionview_model).all()
    security_manager.add_user("admin", "A", "B", "admin@example.com", role, "admin")
client = app.test_client()
login = client.post("/api/v1/security/login", json={"username": "admin", "password": "admin", "provider": "db"})
client.environ_base["HTTP_AUTHORIZATION"] = "Bearer " + login.json["access_token"]


def call(path, body=None):
    response = client.open("/api/v1/" + path, method="POST" if body else "GET", json=body)
    assert response.status_code < 300, (path, response.text)
    return response.json


uri = "postgresql://{PGUSER}:{PGPASSWORD}@{PGHOST}:{PGPORT}/{PGDATABASE}".format(**os.environ)
print(call("database/test_connection/", {"sqlalchemy_uri": uri}))
database = call("database/", {"database_name": "shop", "sqlalchemy_uri": uri})["id"]
print(sorted(call(f"database/{database}/schemas/")["result"]))
print(call(f"database/{database}/tables/?q=(schema_name:shop)")["result"])
for schema, name in ("public", "kinds"), ("shop", "orders"):
    table = call(f"database/{database}/table_metadata/?schema={schema}&name={name}")
    print([(column["name"], column["longType"]) for column in table["columns"]], table["primaryKey"], table["indexes"])
print(call("sqllab/execute/", {"database_id": database, "schema": "shop", "sql": "SELECT * FROM orders ORDER BY id"})["data"])
dataset = call("dataset/", {"database": database, "schema": "shop", "table_name": "orders"})["id"]
month = {"columnType": "BASE_AXIS", "sqlExpression": "placed", "label": "placed", "timeGrain": "P1M"}
total = {"expressionType": "SIMPLE", "aggregate": "SUM", "column": {"column_name": "amount"}, "label": "total"}
chart = call("chart/data", {
    "datasource": {"id": dataset, "type": "table"},
    "queries": [{
        "columns": [month, "customer"], "metrics": [total, "count"], "orderby": [[total, False]],
        "filters": [{"col": "placed", "op": "TEMPORAL_RANGE", "val": "2024-01-01 : 2025-01-01"}],
        "series_columns": ["customer"], "series_limit": 5}]})
print(chart["result"][0]["data"])
