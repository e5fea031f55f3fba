"""Cache the result of a function for each store: for what several rules ask of tables that no longer change."""

from collections.abc import Callable
from functools import wraps
from typing import Concatenate

from pcmklog.database.store import Store


def once[Answer](ask: Callable[[Store], Answer]) -> Callable[[Store], Answer]:
    """Call a function once for each store.  The store holds the result, which may therefore refer to it."""

    @wraps(ask)
    def answer(store: Store) -> Answer:
        if ask not in store.cached_results:
            store.cached_results[ask] = ask(store)
        result: Answer = store.cached_results[ask]
        return result

    return answer


def once_per_arguments[**Arguments, Answer](
    ask: Callable[Concatenate[Store, Arguments], Answer],
) -> Callable[Concatenate[Store, Arguments], Answer]:
    """Like `once`, for a function that has further arguments.  They must be hashable."""

    @wraps(ask)
    def answer(store: Store, /, *arguments: Arguments.args, **options: Arguments.kwargs) -> Answer:
        key = ask, arguments, *options.items()
        if key not in store.cached_results:
            store.cached_results[key] = ask(store, *arguments, **options)
        result: Answer = store.cached_results[key]
        return result

    return answer


def once_per_bundle[Answer](ask: Callable[[Store], Answer]) -> Callable[[Store], Answer]:
    """Like `once`, and the cache of analyses keeps the result for later commands.

    It must be a plain value that can be pickled and is never changed, and the function must not change the store.
    """
    name = f"{ask.__module__}.{ask.__qualname__}"

    @once
    @wraps(ask)
    def answer(store: Store) -> Answer:
        result: Answer = store.results.get(name, lambda: ask(store))
        return result

    return answer
