"""What can run together, according to `compatibility.toml`.  Releases are texts such as `2.1.5` or `2.1.5-9.el8`."""

from collections.abc import Collection, Iterator
from functools import cache
from typing import Any, Literal, NamedTuple

from pcmklog.common import packaged
from pcmklog.words import Version, ranges, version_key

Product = Literal["pacemaker", "corosync"]
Fit = Literal["compatible", "rolling", "incompatible"]
"""Two releases run together; they do, but the older cannot rejoin once the newer is the DC; they do not."""
PRODUCT_NAMES = {"pacemaker": "Pacemaker", "corosync": "Corosync", "libknet": "knet", "drbd": "drbd-utils"}
"""The products that their makers spell otherwise than we list their packages."""


class Request(NamedTuple):
    """A request that daemons know `since` a release; it comes from a peer, or else from a tool."""

    name: str
    since: str
    from_peer: bool


def shorten_release(version: str) -> str:
    """Return a release without the build of its distribution.

    >>> shorten_release("1.1.7-6.el6")
    '1.1.7'
    """
    return ".".join(map(str, _parse(version)))


def judge_releases(product: Product, one: str, other: str) -> Fit:
    """Return how the releases of two cluster nodes go together."""
    old, new = sorted((one, other), key=_parse)
    if product == "corosync":
        return "compatible" if _find_entry(product, old) is _find_entry(product, new) else "incompatible"
    if _parse(old) < _parse(_find_entry(product, new)["oldest_peer"]):
        return "incompatible"
    return "compatible" if can_join(find_feature_set(old), find_feature_set(new)) else "rolling"


def can_host(host: str, remote: str) -> bool:
    """Return whether a cluster node can connect to a remote node, guest or container, by their Pacemaker releases."""
    return any(low <= _parse(host) <= high for low, high in ranges(_find_entry("remote", remote)["hosts"]))


def can_join(feature_set: str, dc_feature_set: str) -> bool:
    """Return whether a DC lets a node with this feature set join."""
    own, dc = _parse(feature_set), _parse(dc_feature_set)
    length = 2 if dc >= _parse(load_table()["feature_set"]["third_number_ignored_since"]) else 3
    return own[:1] == dc[:1] and own[:length] >= dc[:length]


def list_intermediate_releases(old: str, new: str) -> list[str]:
    """Return the releases of Pacemaker by way of which rolling upgrades lead from one release to another."""
    entry = _find_entry("pacemaker", new)
    if "via" not in entry or _parse(old) >= _parse(entry["oldest_peer"]):
        return []
    return [*list_intermediate_releases(old, entry["via"]), entry["via"]]


def find_feature_set(release: str) -> str:
    """Return the feature set of an upstream release of Pacemaker; empty if that is older than the table."""
    first: dict[str, str] = load_table()["feature_set"]["first"]
    return next((value for value, since in reversed(first.items()) if _parse(since) <= _parse(release)), "")


def find_first_release(kind: Literal["feature_set", "schema"], value: str) -> str | None:
    """Return the first upstream release of Pacemaker that supports a feature set or a schema, if the table has one."""
    first: dict[str, str] = load_table()[kind]["first"]
    return next((since for known, since in first.items() if _parse(known) >= _parse(value) > ()), None)


def is_dropped_schema(schema: str) -> bool:
    """Return whether later releases no longer know a schema, such as `pacemaker-1.1`."""
    table = load_table()["schema"]
    return schema in table["dropped_names"] or _parse(schema) in map(_parse, table["dropped"])


def has_dropped_schema(release: str, schema: str) -> bool:
    """Return whether a release of Pacemaker is too new for a schema."""
    return is_dropped_schema(schema) and _parse(release) >= _parse(load_table()["schema"]["dropped_since"])


def find_newest_schema(release: str) -> str:
    """Return the newest schema that a release of Pacemaker knows.

    >>> find_newest_schema("2.1.6")
    'pacemaker-3.9'
    """
    first: dict[str, str] = load_table()["schema"]["first"]
    known = (value for value, since in reversed(first.items()) if _parse(since) <= _parse(release))
    return f"pacemaker-{next(known, '1.0')}"


def find_request(name: str) -> Request | None:
    """Return a request to a daemon of Pacemaker, if only later releases know it."""
    entry = next((entry for entry in load_table()["request"] if entry["name"] == name), None)
    return Request(name, entry["since"], entry.get("from_peer", False)) if entry else None


def has_knet(release: str) -> bool:
    """Return whether a release of Corosync has the transport knet."""
    return "knet" in _find_entry("corosync", release)["transports"]


def is_encryption_required(features: Collection[str]) -> bool:
    """Return whether a build of Corosync with these features cannot run without encryption."""
    return any(build.get("requires_encryption") for build in _list_builds(features))


def can_reload_encryption(release: str) -> bool:
    """Return whether a release of Corosync can switch encryption on while it is running."""
    return _parse(release) >= _parse(load_table()["encryption_reload"][0]["since"])


def list_lost_settings(
    old: str, new: str, transport: str | None, cipher: str | None, features: Collection[str] = ()
) -> Iterator[str]:
    """Yield the settings of corosync.conf that do not carry over to a newer release, built with these `features`.

    None is a setting that is left out.
    """
    before, after = _find_entry("corosync", old), _find_entry("corosync", new)
    for build in _list_builds(features):
        after = after | build
    kept = transport or after["transports"][0]
    if kept not in after["transports"] or kept != (transport or before["transports"][0]):
        yield "transport"
    if cipher == "none":
        if after.get("requires_encryption"):
            yield "crypto_cipher"
    elif cipher and (cipher not in after["ciphers"] or kept not in after["encrypted"]):
        yield "crypto_cipher"


def _list_builds(features: Collection[str]) -> list[dict[str, Any]]:
    return [build for build in load_table()["corosync_build"] if build["feature"] in features]


def _find_entry(section: str, release: str) -> dict[str, Any]:
    entries: list[dict[str, Any]] = load_table()[section]
    return next((entry for entry in reversed(entries) if _parse(entry["since"]) <= _parse(release)), entries[0])


def _parse(release: str) -> Version:
    return version_key(release)[:3]


@cache
def load_table() -> dict[str, Any]:
    """Return the parsed `compatibility.toml`."""
    return packaged.table("pcmklog.state.releases", "compatibility.toml")
