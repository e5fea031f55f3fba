"""Words that stay when names are replaced: those of the messages that we know, of daemons, and common names."""

from collections.abc import Iterator
from functools import cache
from importlib.resources import files
from importlib.resources.abc import Traversable

from pcmklog.common import packaged
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.catalog import HOLE, Catalog
from pcmklog.parsers import daemons

PART, WHOLE = compile_lazily(r"[A-Za-z0-9]+"), compile_lazily(r"[\w.-]+")
TERM = compile_lazily(r"(?<![a-z0-9])[a-z]+(?:[_-][a-z]+)*(?![a-z0-9])")
WITH_TERMS = ("parsers", "state", "rules", "incidents")


@cache
def _lists() -> dict[str, frozenset[str]]:
    data = packaged.table("pcmklog.report.privacy.identity", "ordinary.toml")
    return {name: frozenset(text.split()) for name, text in data.items()}


@cache
def _of_messages() -> frozenset[str]:
    texts = [HOLE.sub(" ", template.text) for template in Catalog.load().templates]
    known = [*texts, *filter(daemons.is_needed, daemons.get_roles())]
    return frozenset(
        word.lower().strip("._-") for text in known for form in (PART, WHOLE) for word in form.findall(text)
    )


def is_ordinary_word(name: str) -> bool:
    """Return whether a name is indistinguishable from the ordinary words of log lines.

    >>> [is_ordinary_word(name) for name in ("cluster", "start", "pacemaker-based", "db1")]
    [True, True, True, False]
    """
    if len(name) == 1:  # as much as any digit of a ring id
        return True
    return name.lower() in _lists()["words"] or name.lower() in _of_messages()


def is_known_term(name: str) -> bool:
    """Return whether a name is an ordinary word, or one without digits that the tables of services and rules have."""
    return is_ordinary_word(name) or name.lower() in _load_terms()


@cache
def _load_terms() -> frozenset[str]:
    tables = [table for name in WITH_TERMS for table in _list_tables(files("pcmklog").joinpath(name))]

    def list_terms() -> list[str]:
        terms = {term for table in tables for term in TERM.findall(table.read_text("utf-8").lower())}
        return [*terms.union(*map(PART.findall, terms))]

    return frozenset(packaged.derive_cached([files(__package__) / "ordinary.py", *tables], ".terms", list_terms))


def _list_tables(folder: Traversable) -> Iterator[Traversable]:
    for entry in folder.iterdir():
        if entry.name.endswith(".toml"):
            yield entry
        elif entry.name != "__pycache__" and entry.is_dir():
            yield from _list_tables(entry)


def is_system_user(name: str) -> bool:
    """Return whether a user name is a standard system account or an ordinary word."""
    return name.lower() in _lists()["users"] or is_ordinary_word(name)
