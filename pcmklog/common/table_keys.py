"""Find the keys of parsed TOML that nothing reads.

A table of the package with such a key is refused.  A user's file usually gets a warning, and is used without the key.
The known keys are the fields of a record (`read_record`), or else those of a form (`user_files.py`).
"""

from collections.abc import Collection, Iterable, Mapping
from functools import cache
from typing import Any, NamedTuple, cast

from pcmklog.model import PcmklogError

KEY_IS_IGNORED = "pcmklog ignores the unknown key."


class UnknownKey(NamedTuple):
    """A key that is not `known` in its table; `where` names the file and the entry."""

    where: str
    key: str
    known: Collection[str]

    def describe(self) -> str:
        """Return the sentences that name the key, and the known key that was probably meant."""
        from difflib import get_close_matches  # noqa: PLC0415 - needed only after a mistake

        problem = f"{self.where}: `{self.key}` is not a known key."
        if nearest := get_close_matches(self.key, sorted(self.known), 1):
            return f"{problem} The most similar key is `{nearest[0]}`."
        return f"{problem} The known keys are {', '.join(sorted(self.known))}."


def refuse_unknown_keys(keys: Iterable[str], known: Collection[str], where: str) -> None:
    """Raise PcmklogError for the first key that is not known."""
    for key in keys:
        if key not in known:
            raise PcmklogError(UnknownKey(where, key, known).describe())


def warn_of_unknown_keys(
    keys: Iterable[str], known: Collection[str], where: str, consequence: str = KEY_IS_IGNORED
) -> None:
    """Log a warning for each key of a user's file that is not known."""
    for key in keys:
        if key not in known:
            warn_once(f"{UnknownKey(where, key, known).describe()} {consequence}")


@cache  # `watch` and `fleet` load the files for each analysis
def warn_once(text: str) -> None:
    """Log a warning about a user's file, unless this process has already logged it."""
    import logging  # noqa: PLC0415 - needed only after a mistake

    logging.getLogger(__name__).warning(text)


def read_record[Record](record: type[Record], entry: Mapping[str, Any], where: str, /, **given: Any) -> Record:
    """Return an entry as a named tuple or dataclass; raise PcmklogError for an unknown or missing key.

    `given` has the fields that are not keys, such as the name of the entry.  A key that is a keyword of Python goes to
    the field with a trailing underscore: `if` to `if_`.
    """
    fields = _map_keys_to_fields(cast("type", record), *given)
    refuse_unknown_keys(entry, fields, where)
    values = {fields[key]: value for key, value in entry.items()}
    try:
        return record(**values, **given)
    except TypeError as error:
        from inspect import signature  # noqa: PLC0415 - needed only after a mistake

        required = {name for name, field in signature(record).parameters.items() if field.default is field.empty}
        if missing := required - {*values, *given}:
            raise PcmklogError(f"{where}: `{min(missing)}` is missing.") from error
        raise


def read_records[Record](record: type[Record], table: Mapping[str, Any], key: str, file: str) -> list[Record]:
    """Return the entries of the array `[[key]]` as records."""
    return [read_record(record, entry, f"{file}, [[{key}]] {number}") for number, entry in enumerate(table[key], 1)]


@cache
def _map_keys_to_fields(record: type, *given: str) -> Mapping[str, str]:
    return {name.removesuffix("_"): name for name in record.__annotations__ if name not in given}
