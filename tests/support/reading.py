"""Reads files into a store and stops there: much cheaper than an analysis."""

from functools import cache

from pcmklog.bundle import open_bundle
from pcmklog.ingest.catalog import Catalog
from pcmklog.ingest.files import read
from pcmklog.state.status import output
from pcmklog.store import Store

catalog = cache(Catalog.load)


def read_store(path) -> Store:
    store = Store()
    read.read_bundle(open_bundle([path]), store, catalog(), jobs=1)
    output.read(store)
    return store


def read_file(folder, content, name="case.txt") -> Store:
    path = folder / name
    path.write_bytes(content if isinstance(content, bytes) else content.encode())
    return read_store(path)


def notes(store) -> str:
    return "\n".join(f"{row.path}: {row.text}" for row in store.rows("select * from note order by path, text"))
