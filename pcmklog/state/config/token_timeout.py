"""The token timeout of Corosync that is in effect.  Source: corosync, exec/totemconfig.c."""

from collections.abc import Mapping

from pcmklog.parsers.options import get_option
from pcmklog.state.config.config_files import parse_number
from pcmklog.store import Row, Store
from pcmklog.words import version_key


def find_token_ms(store: Store, node: str) -> int | None:
    """Return the timeout that a node runs with, or else the one that its configuration sets; None if it sets none."""
    if running := store.setting("cmap", "runtime.config.totem.token", node):
        return parse_number(running)
    for file in ("corosync.conf", "cluster.conf"):
        if token := store.setting(file, "totem.token", node):
            settings = {row.path: row for row in store.settings(file) if row.source == token.source}
            return compute_token_ms(store, settings) if parse_number(token) else None
    return None


def compute_token_ms(store: Store, settings: Mapping[str, Row]) -> int:
    """Return the timeout that follows from the settings of one file, given by their paths.

    Where the release is not known, the shorter default is assumed.
    """
    oldest = min((version_key(node.corosync) for node in store.table("node") if node.corosync), default=())
    token = parse_number(settings.get("totem.token")) or int(get_option("totem", "token").list_defaults(oldest)[0])
    coefficient = parse_number(settings.get("totem.token_coefficient"))
    if coefficient is None:
        coefficient = int(get_option("totem", "token_coefficient").default)
    nodes = len({path.split(".")[1] for path in settings if path.startswith("nodelist.node[")})
    return token + max(0, nodes - 2) * coefficient
