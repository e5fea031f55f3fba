"""The databases that earlier releases wrote."""

import gzip

import duckdb

from tests.support.paths import ROOT


def unpack_database(name, folder, script=""):
    """A database that an earlier release wrote, after its user ran a script in it."""
    path = folder / "case.db"
    path.write_bytes(gzip.decompress((ROOT / f"sample_logs/stored/databases/format1/{name}.gz").read_bytes()))
    if script:
        with duckdb.connect(path) as shell:
            shell.execute(script)
    return path
