"""Read the CIB of a source again from the stored text, or take it from the reader that has just parsed it."""

from functools import partial
from typing import TYPE_CHECKING

from pcmklog.database.rawtext import read_chunk_text
from pcmklog.parsers.pasted.cib import CibText, find_cib
from pcmklog.store import Row, Store, once

if TYPE_CHECKING:
    from pcmklog.parsers.cib.tree import Element


def read_cib_text(store: Store, source: int) -> CibText | None:
    """Return the CIB in the stored text of a source."""
    chunks = [chunk for chunk in store.chunks if chunk.source == source]
    return find_cib(partial(_peek, store, sorted(chunks, key=lambda chunk: chunk.first_line)))


def _peek(store: Store, chunks: list[Row], size: int) -> bytes:
    parts, count = [], 0
    for chunk in chunks:
        parts.append(read_chunk_text(store.frames, chunk))
        if (count := count + len(parts[-1])) >= size:
            break
    return b"".join(parts)[:size]


def keep_tree(store: Store, source: int, root: Element) -> None:
    """Keep the elements of the CIB that was read last, so that it is not parsed a second time."""
    trees = _get_trees(store)
    trees.clear()
    trees[source] = root


def take_tree(store: Store, source: int) -> Element | None:
    """Return the elements that were kept for this source, and forget them."""
    return _get_trees(store).pop(source, None)


@once
def _get_trees(_store: Store) -> dict[int, Element]:
    return {}
