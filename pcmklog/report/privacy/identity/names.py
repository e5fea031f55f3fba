"""Collect the names and identifiers in an analysed bundle that point to its owner."""

import re
from collections import defaultdict
from collections.abc import Iterator
from typing import NamedTuple

from pcmklog.bundle import kinds
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.pattern_group import PatternGroup
from pcmklog.database.once import once_per_bundle
from pcmklog.database.rawtext import read_chunk_text
from pcmklog.ingest.identity.nodes import COMMON
from pcmklog.privacy.standins import find_standin_words
from pcmklog.report.privacy.identity.free_text import find_free_names
from pcmklog.report.privacy.identity.ordinary import is_known_term, is_ordinary_word, is_system_user
from pcmklog.report.privacy.identity.parameters import extract_names, find_parameters
from pcmklog.report.privacy.secrets.bundle_secrets import collect_secrets, load_vocabulary
from pcmklog.store import Store

KINDS = ("node", "host", "cluster", "resource", "user", "domain", "id", "account", "share")
"""A name that is found as several kinds counts as the first of them."""
NODES = """
select name from node union select host from node_alias union select node from node_alias
union select name from member_name
union select node from event union select node from state union select node from source
union select node from operation
union select node from snapshot union select dc from snapshot
union select name from snapshot_fact where subject = 'node' union select node from snapshot_fact
union select value from setting where file like 'corosync.conf%' and path like 'nodelist.node[%].name'
union select value from setting where file like 'cluster.conf%' and path like '%clusternode[%].name'
"""
HOSTS = """
select host as name from foreign_host union select distinct host from raw_event union select host from source
union select value from setting where file = 'hostname' and path = 'hostname'
"""
HOSTS_FILE = "select distinct path as name from setting where file = 'hosts'"
RESOURCES = """
select resource as name from service union select parent from service union select resource from outage
union select resource from operation_move union select name from snapshot_fact where subject = 'resource'
union select distinct json_extract_string(fields, '$.rsc') from raw_event where fields like '%"rsc"%'
union select distinct device from fencing
"""
CLUSTERS = """
select cluster as name from snapshot
union select value from setting where path in ('totem.cluster_name', 'cluster.name') or path like '%cluster-name%'
"""
PARAMETERS = """
select regexp_extract(path, '[^.]+$') as name, value from setting where value is not null and file <> 'hosts'
union select 'host', path from setting where file = 'hosts'
union select 'host', value from setting where file = 'ha.cf' and path like 'ping[%'
"""
AGENTS = """
select distinct lower(value) as name from setting
where file = 'cib.xml' and regexp_matches(path, '^(primitive|template)\\[\\d+\\]\\.(type|provider)$')
"""
CHUNKS = "select c.place, c.size, s.role from chunk c join source s on s.id = c.source order by place"

UUID = r"[0-9a-fA-F]{8}(?:-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}"
CONFIGURATION_PATTERNS = {
    "resource": compile_lazily(
        rb"<(?:primitive|clone|master|group|bundle|template|fencedevice|service|vm|fs|ip|lvm|script)\b[^<>]*?"
        rb"\s(?:id|name)=[\"']([^\"'<>]+)|^\s*(?:primitive|clone|group|ms)\s+([\w.-]+)\s",
        re.MULTILINE,
    ),
    "node": compile_lazily(
        rb"<(?:node|clusternode)\b[^<>]*?\s(?:uname|name)=[\"']([^\"'<>]+)|<node_state\b[^<>]*?\suname=[\"']([^\"'<>]+)"
    ),
    "cluster": compile_lazily(
        rb"<cluster\b[^<>]*?\sname=[\"']([^\"'<>]+)|^\s*cluster_?name\s*[:=]\s*([\w.-]+)", re.MULTILINE | re.IGNORECASE
    ),
    "domain": compile_lazily(
        rb"^[ \t]*(?:domain|search)((?:[ \t]+[\w.-]+\.[a-z]{2,}\.?)+)[ \t\r]*$", re.MULTILINE | re.IGNORECASE
    ),
    "id": compile_lazily(rb"^\tUUID: (%s)" % UUID.encode(), re.MULTILINE),  # dmidecode
}
"""Searched in all files but logs. A group holds one name, or several with blanks between them."""
# Separate expressions that begin with a literal are many times faster than one alternation.
USERS = tuple(
    compile_lazily(before + rb"([\w.-]+)" + after)
    for before, after in (
        (rb"/home/", b""),
        (rb"sudo(?<!\wsudo)(?:\[\d+\])?: +", b" :"),
        (rb"uid=(?<!\wuid=)\d+\(", rb"\)"),
        (rb"Accepted \S+ for ", b" from"),
        (rb"Failed \S+ for (?:invalid user )?", b" from"),
        (rb"session (?:opened|closed) for user ", b""),
        (rb"USER=(?<!\wUSER=)", b""),
        (rb"log(?<!\wlog)(?:in|name)=[\"']?", b""),
        (rb"for user [\"']", rb"[\"']"),
    )
)
LOGGED_CLUSTERS = tuple(
    compile_lazily(before + rb"([\w.-]+)")
    for before in (
        rb'name="cluster-name" value="',
        rb"-cluster-name'\]: +@value=",
        rb"Cluster [Nn]ame: ",
        rb"\(cluster name +",
        rb"remote cluster name='",
        rb"remote cluster name='[^'\n]*', local='",
        rb"pcs cluster setup (?:--name[ =])?(?!-)",
    )
)
IDENTIFIERS = tuple(
    compile_lazily(pattern)
    for pattern in (
        rb"Machine ID: ([0-9a-f]{32})\b",
        rb"_MACHINE_ID\W{1,6}([0-9a-f]{32})\b",
        rb"machine[ _-](?:id|ID)[ :=\"']{1,4}([0-9a-f]{32})\b",
        rb"/journal/([0-9a-f]{32})\b",
        rb"SHA256:[A-Za-z0-9+/]{43}(?![\w+/])",
        rb"(?:MD5:|key: |SA )((?:[0-9a-f]{2}:){15}[0-9a-f]{2})(?![\w:])",
        rb"AAAA(?<= AAAA)[BCE][A-Za-z0-9+/]{60,}",  # a public SSH key
        rb"iqn\.\d{4}-\d\d\.[\w.:-]*\w",
        rb"arn:aws[\w-]*:[\w-]+:[\w-]*:(\d{12}):",
        rb"/subscriptions/(%s)" % UUID.encode(),
        *(
            rb"%s-(?<![\w-]%s-)(?:[0-9a-f]{17}|[0-9a-f]{8})(?![\w-])" % (prefix, prefix)
            for prefix in (b"i", b"vol", b"eni", b"eipalloc", b"rtb", b"subnet", b"vpc", b"sg")
        ),
    )
)
NODE_IDS = tuple(
    compile_lazily(pattern)
    for pattern in (
        rb"ode(?:_state)?[ _-]?(?:[iI][dD])?[ :=\"'(]{1,4}(\d{8,10})\b",
        rb"\(id=(\d{8,10})\b",
        rb"\[(\d{8,10})\]",  # a process id has seven digits at most
        rb"(?:Members\[\d+\]|joined|left|host):((?: \d{8,10}\b)+)",
    )
)
NAME_PATTERNS = PatternGroup(
    (kind, pattern)
    for kind, patterns in (("user", USERS), ("cluster", LOGGED_CLUSTERS), ("id", IDENTIFIERS))
    for pattern in patterns
)
NODE_ID_PATTERNS = PatternGroup(("node id", pattern) for pattern in NODE_IDS)
PLAUSIBLE = compile_lazily(r"(?=.*[^\W\d_])[\w][\w.:@+-]*", re.ASCII)
ADDRESS = compile_lazily(r"[\d.]+|[0-9a-f:]*:[0-9a-f:]*")
INSTANCE = compile_lazily(r":\d+$")
LOOPBACK_NAME = compile_lazily(r"(?:localhost[46]?|ip(?:v)?6-\w+)(?:\.localdomain[46]?)?")
SUFFIXES = compile_lazily(r"(?:\.[a-z][a-z0-9]{0,4})+$")
ARCHIVE = compile_lazily(r"\.(?:tar|tgz|tbz2?|txz|zip)\b")
PUBLIC_DOMAINS = frozenset(
    {"local", "localdomain", "localhost", "com", "org", "net", "example.com", "example.org", "example.net"}
    | {"clusterlabs.org", "rsyslog.com", "w3.org"}
)


class IdentifyingNames(NamedTuple):
    """The names in a bundle by kind, those that stay because they are common words, and the node ids."""

    by_kind: dict[str, list[str]]
    kept: list[str]
    node_ids: list[int]
    kept_clusters: list[str]
    like_standins: set[str]  # the words that have the form of a stand-in


@once_per_bundle
def collect_names(store: Store) -> IdentifyingNames:
    """Collect names from the tables and from the text of all files, including those that a copy leaves out."""
    found: dict[str, set[str]] = {kind: set() for kind in KINDS}
    for kind, query in (("node", NODES), ("host", HOSTS), ("resource", RESOURCES), ("cluster", CLUSTERS)):
        found[kind] |= {INSTANCE.sub("", row.name) for row in store.rows(query) if row.name}
    values: dict[str, set[str]] = defaultdict(set)
    node_ids: set[int] = set()
    free: set[tuple[str, str]] = set()
    like_standins = find_standin_words("\n".join(row.path for row in store.sources).encode(errors="replace"))
    for chunk in store.rows(CHUNKS):
        text = read_chunk_text(store.frames, chunk)
        free.update(find_free_names(text))
        like_standins |= find_standin_words(text)
        for kind, name in _find_names(text, is_log=chunk.role == "log"):
            found[kind].add(name)
        for parameter in find_parameters(text):
            for kind, name in extract_names(*parameter):
                values[kind].add(name)
        node_ids.update(int(one) for _, ids in NODE_ID_PATTERNS.find_distinct(text) for one in ids.split())
    for row in store.rows(PARAMETERS):
        for kind, name in extract_names(row.name, row.value):
            values[kind].add(name)
    for kind in ("node", "host"):
        found[kind] = _split_domains(found[kind], found["domain"])
    kept = _add_parameter_values(store, found, values)
    by_kind: dict[str, list[str]] = {}
    taken: set[str] = set()
    for kind, candidates in found.items():
        names, ordinary = _filter_names(kind, candidates)
        kept |= ordinary
        by_kind[kind] = sorted(name for name in names if name.lower() not in taken)
        taken |= {name.lower() for name in names}
    kept |= _add_free_names(store, by_kind, free, taken | {name.lower() for name in kept})
    kept |= _read_hosts_file(store)
    kept = {name for name in kept if name.lower() not in taken}
    return IdentifyingNames(by_kind, sorted(kept), sorted(node_ids), sorted(kept & found["cluster"]), like_standins)


def find_bundle_labels(store: Store, bundle: str) -> list[str]:
    """Return the names of the bundle, of its top folder and of the archives at its top, unless they are generic."""
    labels = [SUFFIXES.sub("", label) for label in bundle.split(" and ")]
    paths = [source.path for source in store.table("source")]
    tops = {re.split(r"[/!]", path)[0] for path in paths}
    folders = {SUFFIXES.sub("", top) for top in tops if ARCHIVE.search(top)}
    if len(tops) == 1 and "/" in paths[0]:
        folders = folders or tops
    nodes = {row.host.lower() for row in store.table("node_alias")}
    # The analysis reads the names of nodes, and of the folders that sos and supportconfig make.
    labels += sorted(
        name for name in folders - COMMON if name.lower() not in nodes and not kinds.find_tool_markers(f"{name}/")
    )
    return [
        name for name in labels if not all(one.isdigit() or is_ordinary_word(one) for one in re.findall(r"\w+", name))
    ]


def _find_names(text: bytes, *, is_log: bool) -> Iterator[tuple[str, str]]:
    """Yield (kind, name) for the names that their context or their shape identifies."""
    for kind, pattern in () if is_log else CONFIGURATION_PATTERNS.items():
        for groups in {match.groups(b"") for match in pattern.finditer(text)}:
            for name in b" ".join(groups).decode("utf-8", "replace").split():
                yield kind, INSTANCE.sub("", name).rstrip(".")
    for kind, found in NAME_PATTERNS.find_distinct(text):
        yield kind, found.decode().rstrip(".")


def _read_hosts_file(store: Store) -> set[str]:
    """Return the short names in /etc/hosts.  They are certainly hosts, so the user has to know of any that stay."""
    names = _split_domains({row.name for row in store.rows(HOSTS_FILE)}, set())
    return {name for name in names if PLAUSIBLE.fullmatch(name) and not ADDRESS.fullmatch(name)}


def _split_domains(hosts: set[str], domains: set[str]) -> set[str]:
    """Return the short names of the hosts, and add their domains to `domains`."""
    short = set()
    for host in hosts:
        first, _, domain = (host, "", "") if ADDRESS.fullmatch(host) else host.rstrip(".").partition(".")
        if LOOPBACK_NAME.fullmatch(host) or (domain in PUBLIC_DOMAINS and first == "www"):
            continue
        short.add(first)
        domains.update([domain] if domain else [])
    return short


def _add_parameter_values(store: Store, found: dict[str, set[str]], values: dict[str, set[str]]) -> set[str]:
    """Add the names from parameters to `found`, and return those that have to stay.

    A name is replaced wherever it stands, and a parameter can hold any word. So the words that rules may look for
    stay, and so do the names of agents: `user=oracle` must not rename `ocf:heartbeat:oracle`.
    """
    protected = load_vocabulary() | {row.name for row in store.rows(AGENTS)}
    known = {name.lower() for names in found.values() for name in names}
    kept = set()
    values["host"] = _split_domains(values["host"] - found["id"], values["domain"])
    for kind, names in values.items():
        for name in names:
            if name.lower() in known or is_system_user(name):
                continue
            if name.lower() not in protected:
                found["id" if re.fullmatch(UUID, name) else kind].add(name)
            elif kind not in ("share", "domain"):
                kept.add(name)
    return kept


def _add_free_names(
    store: Store, by_kind: dict[str, list[str]], free: set[tuple[str, str]], settled: set[str]
) -> set[str]:
    """Append the names from free text that are not `settled` yet, and return those that have to stay."""
    agents = {row.name for row in store.rows(AGENTS)}
    hosts = {row.name.lower().partition(".")[0] for row in store.rows(NODES) if row.name}
    hosts.update(name.lower() for name in (*by_kind["node"], *by_kind["host"]))
    skipped = settled | PUBLIC_DOMAINS | {secret.lower() for secret in collect_secrets(store)}
    kept = set()
    for kind, name in sorted({_detach_host(kind, name, hosts) for kind, name in free}):
        low = name.lower()
        if low in skipped or (kind == "user" and is_system_user(name)):
            continue
        skipped.add(low)
        if is_known_term(name) or low in agents or low in load_vocabulary():
            kept.add(name)
        else:
            by_kind[kind].append(name)
    return kept


def _detach_host(kind: str, name: str, hosts: set[str]) -> tuple[str, str]:
    """Take a known host off the front of a domain, so that its long and its short name still match in a copy."""
    first, _, rest = name.partition(".")
    if kind != "domain" or first not in hosts:
        return kind, name
    return (kind, rest) if "." in rest else ("host", first)


def _filter_names(kind: str, candidates: set[str]) -> tuple[set[str], set[str]]:
    """Return the candidates to replace, and those that stay although the user should know of them."""
    if kind == "id":
        return candidates, set()
    if kind == "cluster":
        names = {name for name in candidates if any(map(str.isalpha, name)) and not is_ordinary_word(name)}
        return names, candidates - names - {""}
    names = {name for name in candidates if PLAUSIBLE.fullmatch(name) and not ADDRESS.fullmatch(name)}
    if kind == "user":
        return {name for name in names if not is_system_user(name)}, set()
    ordinary = {name for name in names if is_ordinary_word(name)}
    if kind == "domain":
        return names - ordinary - PUBLIC_DOMAINS, set()
    return names - ordinary, set() if kind == "host" else ordinary
