"""`cluster.conf`, the configuration of CMAN (XML).

    <cluster name="web" config_version="3">
      <cman two_node="1" expected_votes="1"/>
      <clusternodes>
        <clusternode name="host.example.com" nodeid="1"/>

gives `cluster.name`, `cluster.cman.two_node` and `cluster.clusternodes.clusternode[0].name`.  Every element has a
number but those that stand once in a cluster.
"""

from collections import Counter

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import ConfigResult, Setting
from pcmklog.parsers.config import _xml
from pcmklog.parsers.config._text import COPY, get_file_name
from pcmklog.parsers.secret_names import is_secret_setting

FILE = "cluster.conf"
SINGLE = frozenset({
    "cluster", "cman", "multicast", "clusternodes", "fence", "unfence", "fencedevices", "fence_daemon", "fence_xvmd",
    "totem", "logging", "quorumd", "dlm", "gfs_controld", "rm", "failoverdomains", "resources",
})  # fmt: skip
NAME = compile_lazily(r"(?:^|[-_.])cluster\.conf(?:\.txt|\.xml)?$")
HIDDEN = "(hidden)"


def wants(path: str, head: bytes) -> bool:
    """Return whether a file is a cluster.conf: XML with the root `cluster`, or broken XML with that name."""
    name = get_file_name(path)
    if COPY.search(name):
        return False
    if _xml.find_root_tag(head) == "cluster":
        return b"config_version" in head or NAME.search(name) is not None
    return NAME.search(name) is not None and head.lstrip().startswith(b"<")


def settings(data: bytes) -> ConfigResult:
    """Parse all attributes of a cluster.conf into settings, up to the first XML error."""
    return _xml.collect_settings(data, _Reader())


class _Reader:
    def __init__(self) -> None:
        self.found: list[Setting] = []
        self.paths: list[str] = []
        self.counts: Counter[str] = Counter()

    def opened(self, tag: str, attributes: dict[str, str], line: int) -> None:
        path = f"{self.paths[-1]}.{tag}" if self.paths else tag
        if tag not in SINGLE:
            self.counts[path] += 1
            path = f"{path}[{self.counts[path] - 1}]"
        self.paths.append(path)
        known = ((name, HIDDEN if is_secret_setting(f"{tag}.{name}") else value) for name, value in attributes.items())
        self.found.extend(Setting(FILE, f"{path}.{name}", value, line) for name, value in known)

    def closed(self, _tag: str) -> None:
        self.paths.pop()
