"""python -m benchmarks.fleet_size FOLDER [--bundles N]: what the commands of `fleet` cost on a large archive.

The archive has the rows of the sample bundles many times, under other digests, names and customers.  One sample has
notes.  It stays in FOLDER, and the next run uses it again.
"""

import argparse
import json
import shutil
from pathlib import Path
from tempfile import TemporaryDirectory

from benchmarks.measure import PYTHON, run, show
from pcmklog.cli.fleet.archive import FORMAT, LIST, Archive, ArchivePart, is_archive, list_column_types

SAMPLES = Path(__file__).parent.parent / "sample_logs"
NEW = SAMPLES / "lab/service_start/unit_left_masked/webproxy-report.tar.gz"
NOTED = SAMPLES / "bundles/corosync3-missing-certificate.tar.xz"
NOTES = 'Cause: The certificate was not copied.\nEvidence: web2/var/log/syslog:140 "cannot load certificate"\n'
FLEET = [PYTHON, "-m", "pcmklog", "fleet"]
PART_SIZE = 3200  # what `add` makes of 16 full batches
VARIED = {
    "bundles": ", n || '-' || name as name, '/srv/cases/' || n || '-' || name as path, size + n as size, "
    "'customer ' || n % 1000 as customer, cluster || n // 2 as cluster, added - to_seconds(n) as added"
}


def multiply_archive(archive: Archive, folder: Path, bundles: int, part_size: int = PART_SIZE) -> Archive:
    """Write an archive of about so many bundles, which repeats the rows of another."""
    size = sum(part.bundles for part in archive.parts)
    copies, step = max(1, bundles // size), max(1, part_size // size)
    parts = []
    with archive.connect() as database:
        tables = [*list_column_types(database)]
        for first in range(0, copies, step):
            end = min(first + step, copies)
            parts.append(ArchivePart(f"2026-01/{first:012x}", (end - first) * size))
            database.execute(
                "create or replace table copies as select bundle, n, sha256(bundle || n) as digest "
                f"from bundles, range({first}, {end}) numbers (n)"
            )
            for table in tables:
                file = folder / table / f"{parts[-1].name}.parquet"
                file.parent.mkdir(parents=True, exist_ok=True)
                database.sql(
                    f"select t.* replace (digest as bundle {VARIED.get(table, '')}) "
                    f"from {table} t join copies using (bundle) order by digest"
                ).write_parquet(str(file), compression="zstd")
    (folder / LIST).write_text(json.dumps({"format": FORMAT, "parts": parts}), "utf-8")
    return Archive(folder)


def add_samples(folder: Path) -> Archive:
    """Return an archive of the sample bundles, made below a folder."""
    cases = shutil.copytree(NOTED.parent, folder / "cases")
    (cases / f"{NOTED.name}.notes.md").write_text(NOTES, "utf-8")
    run([*FLEET, "add", str(cases), "--into", str(folder / "samples"), "--jobs", "1"])
    return Archive(folder / "samples")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=Path)
    parser.add_argument("--bundles", type=int, default=1_000_000)
    parser.add_argument("--part-size", type=int, default=PART_SIZE)
    options = parser.parse_args()
    archive = str(options.folder)
    with TemporaryDirectory() as work:
        if not is_archive(options.folder):
            multiply_archive(add_samples(Path(work)), options.folder, options.bundles, options.part_size)
        parts = Archive(options.folder).parts
        print(f"{sum(part.bundles for part in parts):,} bundles in {len(parts)} parts")
        commands = {
            "add one bundle to an empty archive": ["add", str(NEW), "--into", f"{work}/empty"],
            "add one bundle": ["add", str(NEW), "--into", archive],
            "add it --again": ["add", str(NEW), "--into", archive, "--again"],
            "forget it": ["forget", str(NEW), "--in", archive],
            "like": ["like", str(NEW), "--in", archive],
            "like, with the line that all notes cite": ["like", str(NOTED), "--in", archive],
            "report": ["report", archive, "--output", f"{work}/page.html"],
        }
        for name, words in commands.items():
            show(name, run([*FLEET, *words]))


if __name__ == "__main__":
    main()
