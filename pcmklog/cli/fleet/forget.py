"""Find the bundles that a user names in an archive, and remove them."""

import os
from collections.abc import Sequence
from pathlib import Path

from duckdb import DuckDBPyConnection

from pcmklog.cli.fleet.archive import Archive, fetch_rows
from pcmklog.cli.fleet.digest import EMPTY, list_digests
from pcmklog.cli.fleet.rows import Row, make_storable
from pcmklog.model import PcmklogError
from pcmklog.report.wording import flatten_text
from pcmklog.words import list_first

SHORT_DIGEST = 12
MAX_NAMED = 5
OF_CUSTOMER = """
select bundle, name, path, customer, failure from bundles where ($customer::text is null or customer = $customer)
"""
BY_NAME = OF_CUSTOMER + "and (name = $word or path in ($word, $path) or starts_with(bundle, $digest::text))"
BY_CONTENT = OF_CUSTOMER + "and list_contains($digests::text[], bundle)"


def forget_bundles(archive: Archive, words: Sequence[str], customer: str | None) -> list[Row]:
    """Remove the bundles that `select_bundles` finds, all at once, and return them."""
    with archive.writing():
        found = select_bundles(archive, words, customer)
        archive.remove(found)
    return found


def select_bundles(archive: Archive, words: Sequence[str], customer: str | None) -> list[Row]:
    """Return the bundle that each word names, or without words all of a customer.

    Raises PcmklogError if there is none, or if a word fits several.
    """
    if not words and customer is None:
        raise PcmklogError("Name the bundles to forget, or their customer with --customer.")
    customer = customer and make_storable(customer)
    owner = "" if customer is None else f' of the customer "{flatten_text(customer)}"'
    with archive.reading(tables=["bundles"]) as database:
        found = [] if words else fetch_rows(database, OF_CUSTOMER + "order by path", {"customer": customer})
        for word in words:
            rows, shown = _find_named(database, word, customer), flatten_text(make_storable(word))
            if not rows:
                raise PcmklogError(f'{archive.folder} has no bundle "{shown}"{owner}, so nothing was removed.')
            if len(rows) > 1:
                fitting = list_first(sorted(map(describe_bundle, rows)), MAX_NAMED)
                raise PcmklogError(f'"{shown}" fits {fitting}; name each bundle to forget by its digest or path.')
            found += rows
    if not found:
        raise PcmklogError(f"{archive.folder} has no bundle{owner}.")
    return [*{(row["bundle"], row["path"]): row for row in found}.values()]


def describe_bundle(row: Row) -> str:
    """Return the short digest, path and customer of a bundle."""
    customer = f" ({row['customer']})" if row["customer"] else ""
    return flatten_text(f"{row['bundle'][:SHORT_DIGEST]} {row['path']}{customer}")


def _find_named(database: DuckDBPyConnection, word: str, customer: str | None) -> list[Row]:
    """Return the bundles with this name, path or digest, and the one with the content of this file or folder."""
    if not word:
        return []
    text, path = make_storable(word), make_storable(os.path.normpath(Path(word).absolute()))
    digest = text if len(word) >= SHORT_DIGEST else None
    rows = fetch_rows(database, BY_NAME, {"customer": customer, "word": text, "path": path, "digest": digest})
    if os.path.exists(word):  # noqa: PTH110 - `Path.exists` raises for a word that is too long for a file name
        digests = [digest for digest in list_digests([Path(word)]) if digest != EMPTY]
        same = fetch_rows(database, BY_CONTENT, {"customer": customer, "digests": digests})
        rows += [row for row in same if row not in rows]
    return rows
