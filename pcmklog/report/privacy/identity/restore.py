"""Translate stand-ins back into the names and addresses that they stand for."""

from pcmklog.privacy.standins import StandIns
from pcmklog.report.privacy.identity.replace import WordReplacer

PREFIXES = ("network", "network6")  # kinds whose stand-ins are only the first part of an address


def restore_names(text: str, standins: StandIns, *, is_redacted: bool = False) -> str:
    """Return a text with the true names.

    A text `is_redacted` if its author has seen only stand-ins.  If any other has some true names already, a word that
    can be either is taken as true.
    """
    pairs = {new: old for kind, names in standins.known.items() if kind not in PREFIXES for old, new in names.items()}
    pairs |= {f"{new}.{end}": f"{old}.{end}" for old, new in standins.known["network"].items() for end in (0, 255)}
    true = {old.lower() for old in pairs.values()}
    only_true = {name.lower(): "" for name in standins.known["node"] if name.lower() not in pairs}
    if not is_redacted and WordReplacer(only_true).text(text) != text:
        pairs = {new: old for new, old in pairs.items() if new not in true}
    return WordReplacer(pairs).text(text)
