"""Cache the result of a function for each store: for what several rules ask of tables that no longer change."""

from __future__ import annotations

from collections.abc import Callable
from functools import wraps
from typing import TypeVar

from pcmklog.database.store import Store

Answer = TypeVar("Answer")


def once(ask: Callable[[Store], Answer]) -> Callable[[Store], Answer]:
    """Call a function once for each store.  The store holds the result, which may therefore refer to it."""

    @wraps(ask)
    def answer(store: Store) -> Answer:
        if ask not in store.cached_results:
            store.cached_results[ask] = ask(store)
        result: Answer = store.cached_results[ask]
        return result

    return answer
