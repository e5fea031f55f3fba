"""Replace the names and addresses of a bundle by stand-ins, and hide its secrets."""

import re
from collections.abc import Iterable, Mapping
from ipaddress import IPv4Address, IPv6Address
from itertools import accumulate
from typing import Literal

from pcmklog.common import automata
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.ingest.time.display import find_shared_zone
from pcmklog.privacy.standins import StandIns
from pcmklog.report.privacy.identity.free_text import DOTTED, name_owner
from pcmklog.report.privacy.identity.hints import HintedPattern, replace_near_hints
from pcmklog.report.privacy.identity.names import collect_names, find_bundle_labels
from pcmklog.report.privacy.identity.ordinary import is_known_term, is_ordinary_word, is_system_user
from pcmklog.report.privacy.identity.replace import WordReplacer
from pcmklog.report.privacy.secrets.bundle_secrets import collect_secrets
from pcmklog.report.privacy.secrets.encodings import decode_audit_fields, rewrite_audit_fields
from pcmklog.report.privacy.secrets.masking import Masker
from pcmklog.store import Store

IPV4 = compile_lazily(rb"(?<![\d.])(?<!version )(?<!\dv)\d{1,3}(?:\.\d{1,3}){3}(?!\.?\d)")
NUMBER_SUFFIX = compile_lazily(rb"-(?!\d+\.\d+\.\d+\.\d)(?P<number>\d{1,10})(?P<tail>[\w+~]|\.\w)?")
"""After four numbers, the release of a package version, or else the end of an address range, a port or a year."""
BEFORE_VERSION = compile_lazily(
    rb"(?:\w[_-]|(?<![\w.:])\d:|:(?:all|amd64|i386|arm64|armhf|ppc64el|s390x) (?:\S+ )?\(?|version\W+)\Z", re.IGNORECASE
)
"""A package's name, an epoch, an architecture as dpkg logs it, or a label."""
NO_VERSION = compile_lazily(rb"192\.168\.|172\.(?:1[6-9]|2\d|3[01])\.|169\.254\.")
LOWEST_NETWORK = 10  # a smaller first number is more likely a major version
LOWEST_PORT_OR_YEAR = 1024
# `dpkg -l`, or "name version architecture" as crm_report and hb_report list packages.
PACKAGE_LINE = compile_lazily(
    rb"[ \t]*(?:(?P<dpkg>[uihrp][nicUFHWt]) +)?[a-z0-9][\w.+:-]* +(?P<version>\d\S*) +(?:- [^\n]{0,200} )?"
    rb"(?:all|noarch|amd64|x86_64|i[36]86|arm64|armhf|aarch64|ppc64\w*|s390x)(?(dpkg)\b|[ \r]*$)",
    re.MULTILINE,
)
MAX_PACKAGE_PREFIX = 200  # bytes of such a line before the version
RING = compile_lazily(rb"(sequence id [0-9a-f]{1,16}\.)(\d{1,3}(?:\.\d{1,3}){3})(?![\d.]*\d)")  # as Corosync 1 logs it
IPV6 = compile_lazily(
    rb"(?<![\w:.])(?=[0-9a-f:]*:[0-9a-f:]*:)[0-9a-f]{0,4}(?::[0-9a-f]{0,4}){2,7}(?:(?:\.\d{1,3}){3}(?!\d)|(?![\w:]))",
    re.IGNORECASE,
)
MAC = compile_lazily(rb"(?<![\w:-])[0-9a-f]{2}([:-])(?:[0-9a-f]{2}\1){4}[0-9a-f]{2}(?![\w:-])", re.IGNORECASE)
MAIL = compile_lazily(rb"(?<![\w.+-])[\w.+-]{1,64}@(?:[\w-]{1,63}\.){1,8}([a-z]{2,24})(?![\w-])", re.IGNORECASE)
UNITS = frozenset(
    (b"service", b"socket", b"target", b"mount", b"timer", b"scope", b"slice", b"device", b"path", b"conf")
)
SERIAL = compile_lazily(
    rb"((?:serial(?:[ _-]?(?:number|no))?|service tag|asset tag|system uuid|product uuid)\.?[\"']?\s*[:=]\s*[\"']?)"
    rb"([0-9a-z][\w./-]{3,63})",
    re.IGNORECASE,
)
# Each of these hints is a part of its expression, with the same or wider character classes.
HINTED_MAIL = HintedPattern(MAIL, rb"@[\w-]+\.")
HINTED_SERIAL = HintedPattern(SERIAL, rb"serial|service tag|asset tag|system uuid|product uuid")
HINTED_IPV4 = HintedPattern(IPV4, rb"\d\.\d{1,3}\.\d{1,3}\.\d")
HINTED_MAC = HintedPattern(MAC, rb"[:-](?:[0-9a-f]{2}[:-]){4}")
# IPV6 also matches each time of day.  Only a valid address is replaced, and one without `::` has all eight groups,
# or six groups and an IPv4 address.
HINTED_IPV6 = HintedPattern(IPV6, rb"::|:(?:[0-9a-f]{1,4}:){5}[0-9a-f]{1,4}[:.]")
AUDIT_RECORD = compile_lazily(rb"[=\"][0-9A-F]{6}")  # a block without it has no field in hexadecimal
NO_SERIALS = frozenset((b"none", b"unknown", b"null", b"specified", b"console", b"number"))
HIGHEST = 255
MAX_LABELS = 16
PRECEDENCE = ("share", "account", "id", "bundle", "serial", "user", "host", "resource", "cluster", "domain", "node")
"""If a map has a name under several kinds, the last one applies."""
CLUSTER_KINDS = ("node", "cluster", "resource")
ByteOrder = Literal["big", "little"]
BYTE_ORDERS: tuple[ByteOrder, ...] = ("big", "little")
ALL_BITS, LOW_BITS, LOWEST_DERIVED_ID = 0xFFFFFFFF, 0x7FFFFFFF, 1 << 24
CONFIGURED_ADDRESSES = "select distinct value from setting where value similar to '[0-9]+(\\.[0-9]+){3}'"
RING_ADDRESSES = """
select distinct json_extract_string(fields, '$.address') as a from raw_event where fields like '%"address"%'
"""


class Redaction:
    """Replaces the names and addresses of a bundle by stand-ins; the ordinary words in `kept` stay."""

    def __init__(self, store: Store, standins: StandIns, bundle: str = "") -> None:
        self.store, self.standins = store, standins
        names = collect_names(store)
        self.kept = names.kept
        standins.reserve(names.like_standins)
        mapped = {old.lower() for kind in PRECEDENCE for old in standins.known[kind]}
        for label in find_bundle_labels(store, bundle):
            standins.name("bundle", label)
        self._assign_standins(names.by_kind, mapped)
        known = {old: new for kind in PRECEDENCE for old, new in standins.known[kind].items()}
        self._replaced = {old.lower() for old in known}
        unreplaced = names.like_standins - self._replaced
        self.ambiguous = {new: old for old, new in known.items() if new in unreplaced}
        """The stand-ins of a stored map that this bundle has with another meaning, and their names."""
        standins.note_kept_clusters(name for name in names.kept_clusters if name.lower() not in mapped)
        self._lower = {
            kind: {old.lower() for old in standins.known[kind]} for kind in ("node", "resource", "cluster", "user")
        }
        known |= self._map_node_ids(store, names.node_ids)
        self.masker = Masker(collect_secrets(store), store)
        self._names = WordReplacer(known, spelled=_match_case)
        self._domains = {domain.lower() for domain in standins.known["domain"]}
        endings = [f".{domain}".encode("utf-8", "surrogatepass") for domain in self._domains]
        self._domain_finder = automata.BytesFinder(endings) if endings else None
        self._addresses: dict[bytes, bytes] = {}  # the replacements of the IPv4 addresses that were met
        self._zone_names = [zone.name for zone in (store.zone, find_shared_zone(store)) if zone and "/" in zone.name]

    def _assign_standins(self, names_by_kind: Mapping[str, Iterable[str]], mapped: set[str]) -> None:
        for kind, names in names_by_kind.items():
            for name in names:
                # A name from an earlier run keeps its stand-in, unless it now proves to be part of the cluster.
                if kind in CLUSTER_KINDS or name.lower() not in mapped:
                    self.standins.name(kind, name)

    def list_domain_owners(self) -> list[str]:
        """Return the labels such as `acme` of acme.de, which are replaced only as part of their domain."""
        return sorted(owner for owner in set(map(name_owner, self._domains)) if not is_known_term(owner))

    def is_name(self, text: str) -> bool:
        """Return whether the whole text is a name, even one that is not replaced."""
        return text in self.kept or any(text.lower() in names for names in self._lower.values())

    def text(self, text: str) -> str:
        """Replace the names in a text whose secrets are already hidden."""
        # A host may be called berlin.  `Europe/Node1` would be no time zone, and would give the host's name away.
        for zone in self._zone_names:
            if zone in text:
                return zone.join(map(self.text, text.split(zone)))
        return rewrite_audit_fields(text, self._replace_in_text)

    def lines(self, block: bytes) -> bytes:
        """Hide the secrets and replace the names in a block of whole lines."""
        lines = self.masker.hide_all(block.decode("utf-8", "surrogateescape").split("\n"))
        if AUDIT_RECORD.search(block):
            lines = [self._spell_names(line) for line in lines]
        return self._replace_names("\n".join(lines).encode("utf-8", "surrogateescape"))

    def _spell_names(self, line: str) -> str:
        """Decode the hexadecimal fields of an audit record if there are names in them."""
        plain = decode_audit_fields(line)
        return line if plain == line or self._replace_in_text(plain) == plain else plain

    def _replace_in_text(self, text: str) -> str:
        return self._replace_names(text.encode("utf-8", "surrogatepass")).decode("utf-8", "surrogatepass")

    def _replace_names(self, data: bytes) -> bytes:
        if b"@" in data:
            data = HINTED_MAIL.sub(self._replace_mail, data)
        data = HINTED_SERIAL.sub(self._replace_serial, data)
        data = self._replace_hosts_in_domains(data)
        data = self._names.data(data)
        data = RING.sub(lambda found: found[1] + IPV4.sub(self._replace_ipv4, found[2]), data)
        if b":" in data:
            data = HINTED_MAC.sub(lambda found: self.standins.mac(found[0].decode()).encode(), data)
            data = HINTED_IPV6.sub(self._replace_ipv6, data)
        return HINTED_IPV4.sub(self._replace_ipv4, data)

    def _replace_hosts_in_domains(self, data: bytes) -> bytes:
        """Apply `_replace_host`, which changes only a word that contains a dot and then a known domain."""
        if self._domain_finder is None:
            return data
        hints = self._domain_finder.find_all(data.lower())
        return replace_near_hints(DOTTED, self._replace_host, data, (end for _, _, end in hints))

    def _replace_host(self, found: re.Match[bytes]) -> bytes:
        """Replace a host that is known only by the domain that follows it."""
        name, *labels = found[0].decode().lower().split(".", MAX_LABELS)
        endings = [*accumulate(labels, "{}.{}".format)]
        if self._domains.isdisjoint(endings) or any(f"{name}.{ending}" in self._domains for ending in endings):
            return found[0]
        if name in self._replaced or is_ordinary_word(name):
            return found[0]
        return self.standins.name("host", name).encode() + found[0][len(name) :]

    def _replace_mail(self, found: re.Match[bytes]) -> bytes:
        name, _, domain = found[0].decode("utf-8", "replace").partition("@")
        host, known = domain.partition(".")[0], self.standins.known
        if found[1].lower() in UNITS or host in known["node"] or domain.startswith("example."):
            return found[0]
        is_account = name.lower() in self._replaced or is_system_user(name.rstrip(".0123456789"))
        if host in known["host"] and is_account and f"{name}@{domain}".lower() not in known["mail"]:
            return found[0]
        return self.standins.name("mail", f"{name}@{domain}".lower()).encode()

    def _replace_serial(self, found: re.Match[bytes]) -> bytes:
        value = found[2]
        if value.lower() in NO_SERIALS or not re.search(rb"\d", value):
            return found[0]
        return found[1] + self.standins.name("serial", value.decode("utf-8", "replace")).encode()

    def _replace_ipv4(self, found: re.Match[bytes]) -> bytes:
        address = found[0]
        if _has_package_release(found) or _is_package_version(found):
            return address
        if address not in self._addresses:
            if any(int(part) > HIGHEST or (len(part) > 1 and part[:1] == b"0") for part in address.split(b".")):
                return address
            self._addresses[address] = self.standins.address(address.decode()).encode()
        return self._addresses[address]

    def _replace_ipv6(self, found: re.Match[bytes]) -> bytes:
        try:
            address = IPv6Address(found[0].decode())
        except ValueError:
            return found[0]
        if address.ipv4_mapped and b"." in found[0]:  # the IPv4 address in it gets its usual pseudonym afterwards
            return found[0]
        return found[0] if address.is_loopback or address.is_unspecified else self.standins.address6(address).encode()

    def _map_node_ids(self, store: Store, node_ids: list[int]) -> dict[str, str]:
        """Map the ids that Corosync derives from a node's IPv4 address to the ids of the stand-in address."""
        ids: dict[str, str] = {}
        for row in store.rows(RING_ADDRESSES):
            if row.a and IPV4.fullmatch(row.a.encode()):
                old, new = (bytes(map(int, text.split("."))) for text in (row.a, self.standins.address(row.a)))
                for order in BYTE_ORDERS:
                    for mask in (ALL_BITS, LOW_BITS):
                        before, after = (int.from_bytes(each, order) & mask for each in (old, new))
                        ids[str(before)] = str(after)
        networks = {row.value.rpartition(".")[0] for row in store.rows(CONFIGURED_ADDRESSES)}
        for node_id in node_ids:
            if str(node_id) not in ids and LOWEST_DERIVED_ID <= node_id <= ALL_BITS:
                address, order = _decode_node_id(node_id, networks)
                after = int.from_bytes(IPv4Address(self.standins.address(str(address))).packed, order)
                ids[str(node_id)] = str(after & LOW_BITS if node_id <= LOW_BITS else after)
        return ids


def _decode_node_id(node_id: int, networks: set[str]) -> tuple[IPv4Address, ByteOrder]:
    """Return the most likely address behind a node id, whose highest bit `clear_node_high_bit` may have cleared."""
    readings = [
        (IPv4Address(number.to_bytes(4, order)), order)
        for order in BYTE_ORDERS
        for number in (node_id, node_id | (LOW_BITS + 1))
    ]
    return max(readings, key=lambda one: (str(one[0]).rpartition(".")[0] in networks, one[0].is_private))


def _has_package_release(found: re.Match[bytes]) -> bool:
    """Return whether a hyphen and a number make four numbers a version (4.1.1.1-12), not a range (10.9.8.11-22)."""
    text = found.string
    suffix = NUMBER_SUFFIX.match(text, found.end())
    if suffix is None or NO_VERSION.match(found[0]):
        return False
    first, *_, last = map(int, found[0].split(b"."))
    number = int(suffix["number"])
    may_be_address = first >= LOWEST_NETWORK and (0 < last < number <= HIGHEST or number >= LOWEST_PORT_OR_YEAR)
    if suffix["tail"] or not may_be_address:
        return True
    return BEFORE_VERSION.search(text, max(found.start() - MAX_PACKAGE_PREFIX, 0), found.start()) is not None


def _is_package_version(found: re.Match[bytes]) -> bool:
    """Return whether four numbers with dots stand in the version column of a package list."""
    text, earliest = found.string, max(found.start() - MAX_PACKAGE_PREFIX, 0)
    line = PACKAGE_LINE.match(text, text.rfind(b"\n", earliest, found.start()) + 1 or earliest)
    return line is not None and line.start("version") <= found.start() < line.end("version")


def _match_case(found: bytes, new: bytes) -> bytes:
    """Return the stand-in, capitalised like the name that it replaces."""
    if found.isupper():
        return new.upper()
    return new[:1].upper() + new[1:] if found[:1].isupper() else new
