"""Mask the secrets of a bundle in everything that is output."""

from collections.abc import Sequence
from dataclasses import fields, is_dataclass, replace
from itertools import chain
from operator import is_
from typing import TYPE_CHECKING, Any

from pcmklog.model import Evidence
from pcmklog.report.privacy.secrets.bundle_secrets import collect_secrets
from pcmklog.report.privacy.secrets.configured import is_secret_path
from pcmklog.report.privacy.secrets.masking import Masker, hide_spans
from pcmklog.report.privacy.secrets.patterns import HIDDEN
from pcmklog.store import Store

if TYPE_CHECKING:
    from pcmklog.report.privacy.redaction import Redaction

VALUES = ("value", "values", "a", "b")
NO_TEXT = frozenset({int, float, bool, type(None)})
TELLING_KEYS = frozenset({"file", "text", "marked"})
"""In a row with one of these, what is hidden of a value depends on the others."""
MANY = 200  # values of a list, from which on it pays to treat them as a column
NOT_SEARCHED = "The search does not cover passwords and other values that pcmklog has hidden."
"""Follows each search without a result, so that it does not reveal whether the text is in a hidden value."""


class Redactor:
    """Masks the secrets of a bundle in texts, and in any structure that holds texts."""

    def __init__(self, store: Store, redaction: Redaction | None = None, *, with_parameters: bool = True) -> None:
        self._store, self._redaction = store, redaction
        if redaction:
            self._masker = redaction.masker
        else:
            self._masker = Masker(collect_secrets(store, with_parameters=with_parameters), store)
        self.replaces_names = redaction is not None
        self.pseudonyms = redaction.standins if redaction else None

    def text(self, text: str) -> str:
        """The text without secrets."""
        return self._replace_names(text, self._masker.hide(text))

    def sentence(self, text: str) -> str:
        """The same for a text that pcmklog may have worded, whose own words stay."""
        return self._replace_names(text, self._masker.hide_in_sentence(text))

    def hide_known(self, text: str) -> str:
        """The text without the bundle's secrets, for an author who has confirmed that it has no other secret."""
        return self._replace_names(text, self._masker.hide_known(text))

    def _replace_names(self, text: str, masked: str) -> str:
        shown = self._redaction.text(masked) if self._redaction else masked
        return text if shown == text else shown

    def texts(self, many: Sequence[str]) -> list[str]:
        """The same for many texts, in a fraction of the time."""
        if self._redaction:
            return [self.text(text) for text in many]
        return self._masker.hide_all(many)

    def report(self, told: dict[str, Any]) -> dict[str, Any]:
        """A report without secrets; in the pages of its rules, which are texts of ours, there are none to look for."""
        cleaned: dict[str, Any] = self(told if self._redaction else told | {"rules": {}})
        return cleaned if self._redaction else cleaned | {"rules": told["rules"]}

    def __call__(self, told: Any) -> Any:
        """The same with all texts in it cleaned: a report or a part of it, a row, a value of a dataclass.

        What has nothing to hide is returned itself, so that a large report is not copied.
        """
        if type(told) in NO_TEXT or isinstance(told, str):
            return self.sentence(told) if isinstance(told, str) else told
        if isinstance(told, dict):
            secret = VALUES if "file" in told and is_secret_path(self._store, str(told.get("path", ""))) else ()
            clean = told = self._hide_file_lines(told) if "text" in told or "marked" in told else told
            hide = self.text if "file" in told else self.sentence
            for key, value in told.items():
                if (kind := type(value)) not in NO_TEXT:
                    shown = self._hidden(value) if key in secret else hide(value) if kind is str else self(value)
                    if shown is not value:
                        clean = {**told} if clean is told else clean
                        clean[key] = shown
            return self._keys(clean)
        if isinstance(told, list):
            return self._list(told)
        if isinstance(told, tuple):
            values = self(told._asdict()).values() if isinstance(told, Evidence) else [*map(self, told)]
            return told._make(values) if hasattr(told, "_make") else tuple(values)
        if is_dataclass(told) and not isinstance(told, type):
            return replace(told, **{each.name: self(getattr(told, each.name)) for each in fields(told) if each.init})
        return told

    def _hide_file_lines(self, row: dict[str, Any]) -> dict[str, Any]:
        """Hide the values in a line of evidence or an excerpt that is from another program's configuration."""
        file, text = str(row.get("file")), str(row.get("text"))
        if "etc/" not in file:
            return row
        from pcmklog.state.host.peers import quoted_lines  # noqa: PLC0415 - few reports quote such a file

        if (path := quoted_lines.name_foreign_file(self._store, file)) is None:
            return row

        def hide(line: str) -> str:
            return hide_spans(line, quoted_lines.find_hidden_in_line(self._store, path, line))

        if "marked" in row:
            return row | {"lines": [*map(hide, row["lines"])]}
        return row | {"text": hide(text)} if quoted_lines.has_line(self._store, path, text) else row

    def _list(self, told: list[Any]) -> list[Any]:
        kinds = {*map(type, told)} if len(told) > MANY else {object}
        if kinds <= NO_TEXT:
            return told
        if kinds == {dict} and (changed := self._find_changed_values(told)) is not None:
            cleaned = [row if changed.isdisjoint(row.values()) else self(row) for row in told] if changed else told
        else:
            cleaned = self.texts(told) if kinds == {str} else [self(value) for value in told]
        return told if all(map(is_, cleaned, told, strict=False)) else cleaned

    def _find_changed_values(self, rows: list[dict[Any, Any]]) -> set[str] | None:
        """Return the values with a secret in flat rows, such as those of the files; None if each row needs a look."""
        if self._redaction or not TELLING_KEYS.isdisjoint(chain.from_iterable(rows)):
            return None
        if not {*map(type, chain.from_iterable(map(dict.values, rows)))} <= NO_TEXT | {str}:
            return None
        values = {*chain.from_iterable(map(dict.values, rows))}
        return self._masker.find_changed([value for value in values if isinstance(value, str)])

    def _keys(self, told: dict[Any, Any]) -> dict[Any, Any]:
        """The same under other keys where these are names of nodes, and not those of the report itself."""
        if self._redaction is None or not all(isinstance(key, str) and self._redaction.is_name(key) for key in told):
            return told
        return {self._redaction.text(key): value for key, value in told.items()}

    def _hidden(self, told: Any) -> Any:
        """Every text in it hidden, whatever it is."""
        if isinstance(told, str):
            return HIDDEN if told.strip("*") else told
        if isinstance(told, dict):
            return self._keys({key: self._hidden(value) for key, value in told.items()})
        return [self._hidden(value) for value in told] if isinstance(told, list) else told
