"""The settings of corosync.conf and cluster.conf that must be equal on all nodes."""

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.identity.host_keys import HostKeys, find_namesakes
from pcmklog.model import Line
from pcmklog.state.config import config_files

MATTERS = compile_lazily(
    r"totem\.(?:version|cluster_name|config_version|transport|token\w*|consensus|join|hold|merge|send_join|fail_recv_const|crypto_\w+"
    r"|secauth|rrp_mode|ip_version|netmtu|window_size|max_messages|link_mode|knet_\w+|vsftype|clear_node_high_bit|block_unlisted_ips"
    r"|interface\[\d+\]\.(?:ringnumber|linknumber|mcastaddr|mcastport|broadcast|ttl|transport|knet_\w+))"
    r"|quorum\.(?!device\.net\.host$).+|service\[\d+\]\.(?:name|ver)|compatibility"
    r"|cluster\.(?:name|config_version|cman\.(?!nodename)\w+|totem\.\w+|multicast\.addr|quorumd\.\w+)"
    r"|cluster\.clusternodes\.clusternode\[\d+\]\.(?:name|nodeid|votes)"
)
# What Corosync takes where the key is missing: 3.0 and 3.1 have no encryption, `secauth` is on in 1.x and 2.x.
# In 3.2 the encryption depends on the build; see state/releases/builds.py.
DEFAULTS = {
    "crypto_cipher": "none",
    "crypto_hash": "none",
    "ver": "0",
    "two_node": "0",
    "ringnumber": "0",
    "linknumber": "0",
}
WORDS = {"on": "yes", "off": "no", "true": "yes", "false": "no", "1": "1"}
SharedSettings = dict[str, tuple[str, tuple[Line, ...]]]


def get_shared_value(facts: SharedSettings, key: str) -> str:
    """Return the value of a setting, or its default."""
    return facts[key][0] if key in facts else DEFAULTS.get(key.rpartition(".")[2], "")


def read_shared_settings(file: config_files.ConfigFile) -> SharedSettings:
    """Return what has to be equal, by keys that do not depend on the order of blocks."""
    facts: SharedSettings = {}
    for path, row in file.values.items():
        if MATTERS.fullmatch(path) and not path.startswith("cluster.clusternodes"):
            facts[_make_key(file, path)] = (_normalize(row.value), (Line(file.source, row.line),))
    entries = config_files.list_nodes(file)
    keys = HostKeys(find_namesakes([[entry.name for entry in entries if entry.name]]))
    for entry in entries:
        who = keys.shorten(entry.name) if entry.name else entry.nodeid
        facts[f"node {who} nodeid"] = (entry.nodeid, entry.lines[:1])
        if entry.addresses:
            facts[f"node {who} addresses"] = (", ".join(entry.addresses), entry.lines[-len(entry.addresses) :])
    return facts


def _make_key(file: config_files.ConfigFile, path: str) -> str:
    """Service blocks go by their names, interfaces by their numbers."""
    section, _, last = path.rpartition(".")
    if section.startswith("service["):
        return f"service {file.get(f'{section}.name')}.{last}"
    if section.startswith("totem.interface["):
        number = file.get(f"{section}.linknumber") or file.get(f"{section}.ringnumber", "0")
        return f"totem.interface {number}.{last}"
    return path


def _normalize(value: str) -> str:
    text = value.strip().lower()
    return WORDS.get(text, text)
