"""The results of a store that can be handed to another process, or to a later run."""

import io
import pickle
from collections.abc import Callable, Iterable, Mapping
from typing import Any

from pcmklog.database.rows import make_row_type


class Results:
    """Plain values by name.  One that came pickled is unpickled when it is first asked for, with its imports."""

    def __init__(self) -> None:
        self._values: dict[str, Any] = {}
        self._pickled: dict[str, bytes] = {}

    def __contains__(self, name: str) -> bool:
        return name in self._values or name in self._pickled

    def __getitem__(self, name: str) -> Any:
        if name not in self._values:
            self._values[name] = pickle.loads(self._pickled[name])  # noqa: S301 - written by this user with this code
        return self._values[name]

    def __setitem__(self, name: str, value: object) -> None:
        self._values[name] = value

    def get(self, name: str, compute: Callable[[], Any]) -> Any:
        """Return a value, and compute it if it is not known."""
        if name not in self:
            self[name] = compute()
        return self[name]

    def pop(self, name: str, default: Any) -> Any:
        """Return a value and forget it, so that it is not handed on."""
        value = self[name] if name in self else default
        self._values.pop(name, None)
        self._pickled.pop(name, None)
        return value

    def move_pickled(self, name: str, other: Results) -> None:
        """Hand a value that came pickled over to other results without unpickling it, if there is one."""
        if name in self._pickled:
            other.add_pickled({name: self._pickled.pop(name)})

    def list_names(self) -> set[str]:
        """Return the names of all values."""
        return self._values.keys() | self._pickled.keys()

    def add_pickled(self, pickled: Mapping[str, bytes]) -> None:
        """Take what `pickle_new` has returned elsewhere."""
        self._pickled.update(pickled)

    def pickle_new(self, known: Iterable[str]) -> dict[str, bytes]:
        """Return all values but the `known` ones."""
        names = self.list_names().difference(known)
        return {name: data for name in names if (data := self._pickled.get(name) or pickle_value(self._values[name]))}


def pickle_value(value: object, shared: Mapping[int, str] | None = None) -> bytes | None:
    """Pickle a value that may contain rows of queries; return None if it cannot be, and has to be computed again.

    Of the objects whose `id` is in `shared`, only that name is written.
    """
    stream = io.BytesIO()
    try:
        (_SharingPickler(stream, shared) if shared else _RowPickler(stream)).dump(value)
    except pickle.PicklingError, TypeError, AttributeError, RecursionError:
        return None
    return stream.getvalue()


def unpickle_value(data: bytes, shared: Mapping[str, object]) -> Any:
    """Return a value, with the objects of `shared` in place of their names."""

    class SharingUnpickler(pickle.Unpickler):
        def persistent_load(self, name: str) -> object:
            return shared[name]

    return SharingUnpickler(io.BytesIO(data)).load()


class _RowPickler(pickle.Pickler):
    def reducer_override(self, value: Any) -> Any:
        """The type of a row is made from its columns, and cannot be imported."""
        if isinstance(value, type) and value.__module__ == make_row_type.__module__:
            return make_row_type, (vars(value)["_fields"],)
        return NotImplemented


class _SharingPickler(_RowPickler):
    def __init__(self, stream: io.BytesIO, shared: Mapping[int, str]) -> None:
        super().__init__(stream)
        self._shared = shared

    def persistent_id(self, value: object) -> str | None:
        return self._shared.get(id(value))
