"""Offer to supply a missing file or unit that a change refers to, and say where the bundle shows one like it."""

import posixpath
from dataclasses import replace

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.incidents.catalogue import Remedy, get_step
from pcmklog.incidents.failures.reasons import classify_reason, extract_arguments
from pcmklog.state.host.collected.similar_names import find_similar_name, list_nodes_with
from pcmklog.store import Store
from pcmklog.words import listing

MISSING_UNIT = compile_lazily(r"\bUnit ([\w@:.\\-]+\.[a-z]+) (?:not found|failed to load: No such file)")
NAME = compile_lazily(r"(?:[\w@+./-]|\\x)+")
OF_MISSING_FILES = ("missing file", "missing or unreadable")


def find_missing_name(error: str) -> str | None:
    """Return the absolute path or the unit that an error reports as missing.

    >>> find_missing_name("Unit a.service not found."), find_missing_name("open /etc/a.pem: Permission denied")
    ('a.service', None)
    """
    if unit := MISSING_UNIT.search(error):
        return unit[1]
    reason = classify_reason(error)
    if reason is None or reason.name not in OF_MISSING_FILES:
        return None
    path = extract_arguments(error).get("path")
    return None if path is None or path.endswith(".pid") else path  # a program writes its PID file itself


def refers_to(text: str, missing: str) -> bool:
    """Return whether a text contains a unit or a path, which may be relative to a directory that is set elsewhere.

    >>> [refers_to(text, "/etc/shop/tls/a.pem") for text in ("cert tls/a.pem;", "cert data.pem", "use tls")]
    [True, False, False]
    """
    names = NAME.findall(text)
    relative = (name for name in names if "." in posixpath.basename(name))
    return missing in names or any(missing.endswith(f"/{name}") for name in relative)


def offer_supply(store: Store, remedy: Remedy, node: str, missing: str, entry: str = "supply-missing") -> Remedy:
    """Return the step that reverts a change, followed by the alternative of supplying what the change refers to."""
    values = {**remedy.values, "missing": missing, "lacking node": node}
    offered = replace(remedy, step=f"{remedy.step}\n{get_step(entry)}", values=values)
    if peers := [peer for peer in list_nodes_with(store, missing) if peer != node]:
        offered = _append(offered, "missing-on-peer", {"having nodes": listing(peers[:1])})
    return mention_similar_name(store, offered, node, missing)


def mention_similar_name(store: Store, remedy: Remedy, node: str, missing: str) -> Remedy:
    """Return a step followed by the file or unit of the node whose name is almost identical to the missing one."""
    similar = find_similar_name(store, node, missing)
    if similar is None or similar in remedy.values.values():  # the step already restores that name
        return remedy
    return _append(remedy, "similar-name", {"similar": similar, "lacking node": node})


def _append(remedy: Remedy, entry: str, values: dict[str, str]) -> Remedy:
    return replace(remedy, step=f"{remedy.step}\n{get_step(entry)}", values={**remedy.values, **values})
