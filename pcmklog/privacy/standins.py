"""Stand-ins for what names a customer: the same one for the same name, in this bundle and in the next.

Addresses become those that are kept for documentation: RFC 5737, 3849 and 7042, and RFC 6676 for groups.
"""

import fcntl
import ipaddress
import json
import os
import re
from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from functools import cache
from pathlib import Path

from pcmklog.common.pattern_group import PatternGroup
from pcmklog.common.write_errors import describe_error
from pcmklog.database import atomic_write
from pcmklog.model import PcmklogError

FORMAT = 1
NAMED = {
    "node": "node{}", "host": "host{}", "cluster": "cluster{}", "resource": "resource{}", "user": "user{}",
    "mail": "mail{}@example.com", "serial": "serial{}", "domain": "domain{}.example", "bundle": "bundle{}",
    "account": "account{}", "share": "share{}", "id": "id{}",
}  # fmt: skip
ADDRESSES = ("network", "address", "group", "network6", "address6", "mac")
DOCUMENTATION = ("192.0.2", "198.51.100", "203.0.113")
BENCHMARKS = 512  # networks in 198.18.0.0/15, which come next
MACS = 256
ID_SHAPES = (
    (r"[0-9a-f]{32}", "{:032x}"),
    (r"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}", "00000000-0000-4000-8000-{:012x}"),
    (r"([a-z]+-)[0-9a-f]+", r"\1{:017x}"),
    (r"iqn\..+", "iqn.2000-01.example:id{}"),
    (r"(SHA256:).+", r"\1id{}"),
)
"""Identifiers whose stand-ins keep their shape: machine ids, UUIDs, EC2 ids, iSCSI names and SSH fingerprints."""


class StandIns:
    """The map from names to their stand-ins, by kind; it grows while a bundle is read."""

    def __init__(self, known: dict[str, dict[str, str]] | None = None) -> None:
        self.known: dict[str, dict[str, str]] = {kind: {} for kind in (*NAMED, *ADDRESSES)} | (known or {})
        self._taken = {kind: {*names.values()} for kind, names in self.known.items()}
        self._hosts = Counter(old.rpartition(".")[0] for old in self.known["address"])
        self._reserved: set[str] = set()
        self._last_numbers: Counter[str] = Counter()
        self.kept_clusters: set[str] = set()
        self.on_kept_cluster: Callable[[str], object] | None = None

    def note_kept_clusters(self, names: Iterable[str]) -> None:
        """Record the names of clusters that get no stand-in, and report each once; they are not saved."""
        for name in sorted({*names} - self.kept_clusters):
            self.kept_clusters.add(name)
            if self.on_kept_cluster:
                self.on_kept_cluster(name)

    def reserve(self, words: Iterable[str]) -> None:
        """Make none of these words of a bundle a new stand-in, except its own; they are not saved."""
        self._reserved.update(words)

    def name(self, kind: str, original: str) -> str:
        """Return the stand-in of a name, assigning one if it has none."""
        if original not in self.known[kind]:
            self.known[kind][original] = new = self._choose_name(kind, original)
            self._taken[kind].add(new)
        return self.known[kind][original]

    def _choose_name(self, kind: str, original: str) -> str:
        """Return a free stand-in.  A node called node3 keeps that name, so that it cannot be taken for another."""
        form, taken = _choose_id_format(original) if kind == "id" else NAMED[kind], self._taken[kind]
        if re.fullmatch(rf"{kind}[1-9]\d?", original.lower()) and original.lower() not in taken:
            return original.lower()
        number = max(len(self.known[kind]), self._last_numbers[kind]) + 1
        while (new := form.format(number)) in taken or new in self._reserved:
            number += 1
        self._last_numbers[kind] = number
        return new

    def address(self, text: str) -> str:
        """The stand-in of an IPv4 address; addresses of one network stay together."""
        address = ipaddress.IPv4Address(text)
        if address.is_loopback or int(address) >> 24 in (0, 255):
            return text
        if address.is_multicast:
            return self._of("group", text, lambda number: f"233.252.0.{number % 256}")
        network, _, host = text.rpartition(".")
        new = self._of("network", network, _network)
        if host in ("0", "255"):
            return f"{new}.{host}"
        if text not in self.known["address"]:
            self._hosts[network] += 1
            self.known["address"][text] = f"{new}.{self._hosts[network]}"
        return self.known["address"][text]

    def address6(self, address: ipaddress.IPv6Address) -> str:
        """The stand-in of an IPv6 address, likewise."""
        network, host = divmod(int(address), 1 << 64)
        new = self._of("network6", f"{network:x}", lambda number: f"2001:db8:0:{number:x}")
        return self._of("address6", str(address), lambda number: f"{new}::{number:x}") if host else f"{new}::"

    def mac(self, text: str) -> str:
        """The stand-in of the address of a network card, with the same signs between."""
        plain = text.lower().replace("-", ":")
        if plain in ("00:00:00:00:00:00", "ff:ff:ff:ff:ff:ff"):
            return text
        return self._of("mac", plain, _mac).replace(":", text[2])

    def _of(self, kind: str, original: str, made: Callable[[int], str]) -> str:
        known = self.known[kind]
        if original not in known:
            number = len(known) + 1
            while (new := made(number)) in self._taken[kind] and number <= len(known) + 1:
                number += 1
            known[original] = new
            self._taken[kind].add(new)
        return known[original]

    def save(self, path: Path) -> None:
        """Write the map atomically, readable by its owner only."""
        kinds = {kind: names for kind, names in self.known.items() if names}
        text = json.dumps({"pcmklog map": FORMAT} | kinds, indent=1, ensure_ascii=False)
        atomic_write.write_file(path, f"{text}\n".encode("utf-8", "surrogatepass"), 0o600)


def find_standin_words(text: bytes) -> set[str]:
    """Return the words of a text that have the form of a stand-in, such as the kernel's `host1`."""
    words = {word.decode() for _, word in group_standin_forms().find_distinct(text.lower())}
    return words | {word.removesuffix(".example") for word in words}


@cache
def group_standin_forms() -> PatternGroup[str]:
    """Return the patterns of the words that look like a stand-in, by kind."""
    forms = {kind: rf"{kind}(?<![a-z0-9]{kind})[1-9]\d{{0,5}}(?:\.example)?(?![a-z0-9])" for kind in NAMED}
    return PatternGroup((kind, re.compile(form.encode())) for kind, form in forms.items())


def load(path: Path | None) -> StandIns:
    """Read a map, or return an empty one if there is no file; raise PcmklogError for a file that is no map."""
    if path is None or not path.exists():
        return StandIns()
    try:
        data = json.loads(path.read_text("utf-8"))
        number = data.pop("pcmklog map")
        sound = all(isinstance(new, str) for names in data.values() for new in names.values())
    except (OSError, ValueError, KeyError, AttributeError, TypeError) as error:
        raise PcmklogError(f"{path} is not a map of names written by pcmklog.") from error
    if number != FORMAT or not sound or not {*data} <= {*NAMED, *ADDRESSES}:
        raise PcmklogError(f"The map {path} has another format than this release of pcmklog writes.")
    return StandIns(data)


@contextmanager
def open_map(path: Path | None, notify: Callable[[str], object] | None = None) -> Iterator[StandIns]:
    """Lock and load a map, and save it at the end if it has grown, even after an error: output may be out already."""
    with lock_map(path, notify):
        standins = load(path)
        size = sum(map(len, standins.known.values()))
        try:
            yield standins
        finally:
            if path and sum(map(len, standins.known.values())) > size:
                standins.save(path)


@contextmanager
def lock_map(path: Path | None, notify: Callable[[str], object] | None = None) -> Iterator[None]:
    """Hold an exclusive lock on a map, waiting for other runs; raise PcmklogError if its folder cannot be written.

    The lock has to span `load` and the last `save`. It is taken on a separate file because `save` replaces the map.
    """
    if path is None or (path.exists() and not path.is_file()):
        yield
        return
    target = Path(os.path.realpath(path))
    lock = target.with_name(f".{target.name}.lock")
    try:
        descriptor = _acquire_lock(lock, lambda: notify and notify(f"Waiting for another run that uses {path}."))
    except OSError as error:
        raise PcmklogError(f"{path} cannot be written: {describe_error(error, target.parent)}.") from error
    try:
        yield
    finally:
        with suppress(OSError):
            lock.unlink()
        os.close(descriptor)


def _acquire_lock(lock: Path, on_wait: Callable[[], object]) -> int:
    """Lock a file and return its descriptor. Try again if the previous holder removed the file meanwhile."""
    while True:
        with ExitStack() as cleanup:
            descriptor = os.open(lock, os.O_RDWR | os.O_CREAT | os.O_NOFOLLOW, 0o600)
            cleanup.callback(os.close, descriptor)
            try:
                fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                on_wait()
                fcntl.flock(descriptor, fcntl.LOCK_EX)
            with suppress(FileNotFoundError):
                if os.path.samestat(os.fstat(descriptor), lock.stat()):
                    cleanup.pop_all()
                    return descriptor


def _choose_id_format(original: str) -> str:
    matches = ((re.fullmatch(shape, original, re.IGNORECASE), form) for shape, form in ID_SHAPES)
    return next((match.expand(form) for match, form in matches if match), NAMED["id"])


def _network(number: int) -> str:
    if number <= len(DOCUMENTATION):
        return DOCUMENTATION[number - 1]
    number -= len(DOCUMENTATION) + 1
    if number < BENCHMARKS:
        return f"198.{18 + number // 256}.{number % 256}"
    number -= BENCHMARKS
    return f"10.{number // 256 % 256}.{number % 256}"


def _mac(number: int) -> str:
    if number < MACS:
        return f"00:00:5e:00:53:{number:02x}"
    return ":".join(re.findall("..", f"02{number:010x}"))
