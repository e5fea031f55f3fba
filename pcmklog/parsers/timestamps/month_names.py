"""The names of months in other languages, from `months.toml`."""

from contextlib import suppress
from functools import cache

from pcmklog.common import packaged
from pcmklog.parsers.timestamps.stamps import MONTHS

ENCODINGS = (
    *("utf-8", "iso-8859-1", "iso-8859-2", "iso-8859-5", "iso-8859-7", "iso-8859-9"),
    *("koi8-r", "cp1250", "cp1251", "cp1252", "cp1253", "cp1257"),
)
NAMES = tuple(MONTHS)[:12]


@cache
def load_foreign_months(kind: str = "names") -> dict[bytes, bytes]:
    """Map foreign month names, in every encoding that has their letters, to short English ones.

    `kind` is a table of `months.toml`: short `names`, or `whole` ones.
    """
    languages = packaged.table("pcmklog.parsers.timestamps", "months.toml")[kind]
    names: dict[bytes, bytes] = {}
    for language in languages.values():
        for name, english in zip(language.split(), NAMES, strict=True):
            for encoding in ENCODINGS:
                with suppress(UnicodeEncodeError):
                    names[name.encode(encoding)] = english
    for known in MONTHS:
        names.pop(known, None)
    return names
