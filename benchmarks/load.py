"""python -m benchmarks.load BUNDLE [DATABASE [JOBS]]: ingests a bundle to a complete DuckDB file, raw text included.

This is what the ratios are about: decompression, lines, events, storage; no rule and no report.  One process unless
JOBS says otherwise; `-` stands for a database that is thrown away.
"""

import sys
import tempfile
from pathlib import Path

from pcmklog.__main__ import raise_mmap_threshold
from pcmklog.bundle import open_bundle
from pcmklog.database import saved
from pcmklog.ingest.catalog import Catalog
from pcmklog.ingest.files.read import read_bundle
from pcmklog.store import Store


def load(path: Path, database: Path, jobs: int = 1) -> None:
    store = Store()
    bundle = open_bundle([path])
    read_bundle(bundle, store, Catalog.load(), jobs=jobs)
    saved.save_database(store, bundle, database)


def main() -> None:
    raise_mmap_threshold()
    bundle, database, jobs = [*sys.argv[1:], *("-", "1")[len(sys.argv) - 2 :]]
    with tempfile.TemporaryDirectory() as folder:
        load(Path(bundle), Path(folder) / "kept" if database == "-" else Path(database), int(jobs))


if __name__ == "__main__":
    main()
