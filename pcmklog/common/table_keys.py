"""Find the keys of parsed TOML that nothing reads.

A table of the package with such a key is refused.  A user's file gets a warning, and is used without the key.
The known keys are the fields of a record (`read_record`), or else those of a form in `table_forms.py`.
"""

from collections.abc import Callable, Collection, Iterable, Mapping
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


# ---------------------------------------------------------------------- records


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


# ---------------------------------------------------------------------- forms


class Form:
    """The keys of a table, or of each table in an array.

    `known` is None if the form accepts every key.  `inner` has the forms of the tables under particular keys, and
    `other` is the form of the tables under all other keys.
    """

    known: frozenset[str] | None = None
    other: Form | None = None
    inner: Mapping[str, Form]

    def find_inner(self, key: str) -> Form | None:
        """Return the form of the table under a key."""
        return self.inner.get(key, self.other)


class Keys(Form):
    """A table with fixed keys: those of `plain`, as a list or separated by spaces, and those of the inner tables."""

    known: frozenset[str]

    def __init__(self, plain: str | list[str] = "", /, **inner: Form) -> None:
        keys = plain.split() if isinstance(plain, str) else plain
        self.known, self.inner = frozenset((*keys, *inner)), inner


class Names(Form):
    """A table whose keys are data, such as the names of entries.  `each` is the form of an entry that is a table."""

    def __init__(self, each: Form | None = None, /, **inner: Form) -> None:
        self.other, self.inner = each, inner


class CheckedByLoader(Form):
    """A table with fixed keys that its loader checks, with `read_record` or `rules.engine.strict_toml`."""

    def __init__(self, **inner: Form) -> None:
        self.inner = inner


def check_form(form: Form, data: Mapping[str, Any], file: str) -> None:
    """Raise PcmklogError for the first unknown key in a file of the package."""

    def refuse(unknown: UnknownKey) -> None:
        raise PcmklogError(unknown.describe())

    _select_known(form, data, file, (), refuse)


def read_user_file(
    form: Form, data: Mapping[str, Any], file: str, check: Callable[[dict[str, Any]], object]
) -> dict[str, Any] | None:
    """Return a user's parsed file without its unknown keys, and warn of each.

    A misspelled key may be a required one.  If `check` therefore raises PcmklogError for the rest of the file, the
    result is None, so that the analysis goes on without the file.
    """
    found: list[UnknownKey] = []
    known: dict[str, Any] = _select_known(form, data, file, (), found.append)
    for unknown in found:
        warn_once(f"{unknown.describe()} {KEY_IS_IGNORED}")
    if found:
        try:
            check(known)
        except PcmklogError as error:
            warn_once(f"{file} is incomplete or wrong, so pcmklog ignores the whole file ({str(error).rstrip('.')}).")
            return None
    return known


def _select_known(
    form: Form | None, value: Any, file: str, path: tuple[str | int, ...], report: Callable[[UnknownKey], None]
) -> Any:
    """Return a value without the keys that its form does not know, and report those keys."""
    if form is None:
        return value
    if isinstance(value, list):
        return [_select_known(form, item, file, (*path, number), report) for number, item in enumerate(value, 1)]
    if not isinstance(value, dict):
        return value
    selected = {}
    for key, inner in value.items():
        if form.known is None or key in form.known:
            selected[key] = _select_known(form.find_inner(key), inner, file, (*path, key), report)
        else:
            report(UnknownKey(_name_entry(file, path), key, form.known))
    return selected


def _name_entry(file: str, path: tuple[str | int, ...]) -> str:
    """Return where a table is: `x.toml, [hazard.dlm]`, or `x.toml, [[step]] 2, [startup]`."""
    parts = [file]
    keys: list[str] = []
    for step in path:
        if isinstance(step, str):
            keys.append(step)
        elif keys:
            parts.append(f"[[{'.'.join(keys)}]] {step}")
            keys = []
    if keys:
        parts.append(f"[{'.'.join(keys)}]")
    return ", ".join(parts)
