"""Prints the rows of a table in a Hadoop catalog, as PyIceberg reads them. Waits until there are at least COUNT.

iceberg_rows.py TABLE_URL COUNT COLUMN...; WEBHDFS_PORT is the name node's HTTP port for an hdfs: URL.
"""
import os
import sys
import time
from functools import reduce
from urllib.parse import urlparse

from fsspec.implementations.webhdfs import WebHDFS
from pyiceberg.io.fsspec import SCHEME_TO_FS, FsspecFileIO
from pyiceberg.table import StaticTable

url, count, *columns = sys.argv[1:]
SCHEME_TO_FS["hdfs"] = lambda *_: WebHDFS("127.0.0.1", int(os.environ["WEBHDFS_PORT"]))
files = FsspecFileIO({}).get_fs(urlparse(url).scheme)


def read():
    try:
        version = int(files.cat_file(f"{url}/metadata/version-hint.text"))
    except (FileNotFoundError, ValueError):
        # A commit replaces the hint. If that happens during the read, fsspec returns the start of WebHDFS's error.
        return []
    metadata = f"{url}/metadata/v{version}.metadata.json"
    table = StaticTable.from_metadata(metadata, {"py-io-impl": "pyiceberg.io.fsspec.FsspecFileIO"})
    return table.scan().to_arrow().to_pylist()


while len(rows := read()) < int(count):
    time.sleep(1)
for row in rows:
    print(*(reduce(dict.get, column.split("."), row) for column in columns))
