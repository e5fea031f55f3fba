"""Let an analysis go on after one of its parts has raised, and record that it is incomplete."""

import logging
from collections.abc import Iterator
from contextlib import contextmanager

from pcmklog.database.store import Store
from pcmklog.model import INTERNAL_ERROR, Note, PcmklogError, interrupted

logger = logging.getLogger(__name__)


@contextmanager
def contain_errors(store: Store, part: str) -> Iterator[None]:
    """End the block at an exception, and leave a note on the `part`, such as `rule RSC803`, for all views."""
    try:
        yield
    except Exception as error:
        if interrupted(error):
            raise
        if part not in list_failed_parts(store):
            text = f"It failed: {type(error).__name__}: {error}".strip()
            (store.parent or store).add_notes([Note(INTERNAL_ERROR, part, text)])
            # The text of another exception may quote the bundle, and only the report is masked.
            reason = error if isinstance(error, PcmklogError) else f"{type(error).__name__}; --debug shows where"
            logger.warning("The analysis is incomplete: %s failed (%s).", part, reason)
            logger.debug("The error of %s:", part, exc_info=True)


def list_failed_parts(store: Store) -> list[str]:
    """Return the parts that have raised so far, in any cluster of the bundle."""
    return [note.path for note in (store.parent or store).table("note") if note.code == INTERNAL_ERROR]
