"""python -m tools.count_work analyze BUNDLE --jobs 1 ...: run a command, then print what it did as a line of JSON.

`statements` are those that stores run, and `unpacked_bytes` the stored text that is unpacked again after reading.
`modules` are only those of pcmklog: the number of a library's changes with its release and with Python's.
`rows` are those that `Store.rows` returns: the work in Python grows with them.
"""

import json
import sys
from typing import Any
from unittest import mock

from pcmklog.__main__ import command
from pcmklog.cli.app import FAULTS, FINE
from pcmklog.database import rawtext, tuning
from pcmklog.store import Store


def main() -> None:
    """Run the command of the arguments with counters, and print them."""
    counts = {"statements": 0, "modules": 0, "unpacked_bytes": 0, "rows": 0}
    select = Store.rows
    execute, decompress = tuning.MemoryLimit.execute, rawtext.decompress_original

    def count_statement(*arguments: Any) -> Any:
        counts["statements"] += 1
        return execute(*arguments)

    def count_rows(*arguments: Any) -> Any:
        found = select(*arguments)
        counts["rows"] += len(found)
        return found

    def count_bytes(frame: bytes) -> bytes:
        text = decompress(frame)
        counts["unpacked_bytes"] += len(text)
        return text

    with (
        mock.patch.object(Store, "rows", count_rows),
        mock.patch.object(tuning.MemoryLimit, "execute", count_statement),
        mock.patch.object(rawtext, "decompress_original", count_bytes),  # before other modules import it
    ):
        try:
            command()
        except SystemExit as end:
            if end.code not in (None, FINE, FAULTS):
                raise
    counts["modules"] = sum(name.partition(".")[0] == "pcmklog" for name in sys.modules)
    sys.stdout.write(f"{json.dumps(counts)}\n")


if __name__ == "__main__":
    main()
