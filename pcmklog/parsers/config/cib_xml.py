"""The Cluster Information Base: `cib.xml`, `cib.xml.live`, what `cibadmin -Q` prints.

    <cib crm_feature_set="3.0.6" validate-with="pacemaker-1.2" epoch="7" num_updates="2" admin_epoch="0">
      <configuration>
        <crm_config>
          <cluster_property_set id="cib-bootstrap-options">
            <nvpair id="a" name="stonith-enabled" value="false"/>

gives `cib.epoch` and `property.stonith-enabled`.  Further paths: `rsc_default.<name>`, `op_default.<name>`,
`node[0].id`, `node[0].attribute.standby`, `primitive[0].class`, `primitive[0].group`, `primitive[0].meta.is-managed`,
`primitive[0].param.pcmk_host_list`, `resources.stonith` (how many fence devices), `node_state[0].crmd`,
`resources.remote` (set if there is a remote node, a guest node or a bundle),
`node_state[0].attribute.probe_complete`, `lrm_rsc_op[0].rc-code`.
Of the probes that found a resource stopped, one for each resource and node, only the first `MAX_PROBES` are listed;
`status.omitted_probes` counts the others.
A file that was cut gives what stands before the cut.
"""

from collections import Counter
from collections.abc import Iterable, Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import ConfigResult, Setting
from pcmklog.parsers.config import _xml
from pcmklog.parsers.config._text import COPY, get_file_name

FILE = "cib.xml"
NAME = compile_lazily(r"(?:^|[-_.])cib\.xml(?:\.live|\.txt)?$")
# Older generations of the CIB, inputs of the scheduler, shadow copies.
HISTORY = compile_lazily(r"^(?:cib-\d+\.(?:raw|xml)|pe-(?:input|warn|error)-.*|shadow\..*|.*\.last)$")
MAX_PROBES = 1000
WRAPPERS = ("group", "clone", "master", "bundle")
DEFAULTS = {"crm_config": "property", "rsc_defaults": "rsc_default", "op_defaults": "op_default"}
ATTRIBUTES = {
    "node": ("id", "uname", "type"),
    "primitive": ("id", "class", "provider", "type", "template"),
    "template": ("id", "class", "provider", "type"),
    "node_state": ("id", "uname", "ha", "in_ccm", "crmd", "join", "expected", "shutdown", "remote_node", "node_fenced"),
    "lrm_rsc_op": ("id", "operation", "rc-code", "op-status", "interval", "last-rc-change", "exit-reason"),
}
# Of the parameters of resources only those that steer fencing: the others are the user's, and some are passwords.
PARAMETER = compile_lazily(r"pcmk_\w+|delay|directory")


def wants(path: str, head: bytes) -> bool:
    """Return whether a file is a current CIB: XML with the root `cib`, and no older generation.

    XML that is too broken to tell is accepted by its name.
    """
    name = get_file_name(path)
    if HISTORY.search(name) or COPY.search(name):
        return False
    root = _xml.find_root_tag(head)
    return root == "cib" or (not root and NAME.search(name) is not None and head.lstrip().startswith(b"<"))


def settings(data: bytes, lines: Sequence[int] = ()) -> ConfigResult:
    """Parse the CIB settings that rules need, up to the first XML error; `lines` is as for `_xml.read`."""
    return _xml.collect_settings(data, Reader(), lines)


class Reader:
    """Collects the settings of a CIB from its elements."""

    def __init__(self) -> None:
        self.found: list[Setting] = []
        self.stack: list[str] = []
        self.counts: Counter[str] = Counter()
        self.here: dict[str, str] = {}
        self.uname = self.resource = ""
        self.stonith = self.probes = self.omitted = 0
        self.sections: dict[str, int] = {}  # their lines
        self.last_probed = ""
        self.has_remote = False
        self.within: list[tuple[str, str]] = []  # the wrappers around an element, and their ids

    def opened(self, tag: str, attributes: dict[str, str], line: int) -> None:
        self.stack.append(tag)
        if tag in WRAPPERS and "resources" in self.stack:
            self.within.append((tag, attributes.get("id", "")))
        self._note_remote(tag, attributes, line)
        match tag:
            case "lrm_resource":
                self.resource = attributes.get("id", "")
            case "lrm_rsc_op":
                self._operation(attributes, line)
            case "cib" if len(self.stack) == 1:
                self._put("cib", attributes.items(), line)
            case "nvpair":
                self._nvpair(attributes, line)
            case "node" if "nodes" in self.stack:
                self._numbered(tag, attributes, line)
            case "resources" | "status":
                self.sections[tag] = line
            case "primitive" | "template" if "resources" in self.stack:
                self.stonith += attributes.get("class") == "stonith" and tag == "primitive"
                self._numbered(tag, attributes, line)
                self._put(self.here[tag], self.within, line)
            case "node_state":
                self.uname = attributes.get("uname", "")
                self._numbered(tag, attributes, line)
            case _:
                return

    def closed(self, tag: str) -> None:
        self.stack.pop()
        if tag in WRAPPERS and self.within:
            self.within.pop()
        if tag == "resources":
            self._put("resources", [("stonith", str(self.stonith))], self.sections[tag])
        elif tag == "status" and self.omitted:
            self._put("status", [("omitted_probes", str(self.omitted))], self.sections[tag])

    def _note_remote(self, tag: str, attributes: dict[str, str], line: int) -> None:
        """Note the first resource that makes a node which runs Pacemaker Remote."""
        is_remote = tag == "bundle" or attributes.get("type") == "remote" or attributes.get("name") == "remote-node"
        if is_remote and not self.has_remote and "resources" in self.stack:
            self.has_remote = True
            self._put("resources", [("remote", "true")], line)

    def _put(self, path: str, pairs: Iterable[tuple[str, str]], line: int) -> None:
        self.found.extend(Setting(FILE, f"{path}.{name}", value, line) for name, value in pairs)

    def _numbered(self, tag: str, attributes: dict[str, str], line: int) -> None:
        path = self.here[tag] = f"{tag}[{self.counts[tag]}]"
        self.counts[tag] += 1
        self._put(path, ((name, attributes[name]) for name in ATTRIBUTES[tag] if name in attributes), line)

    def _operation(self, attributes: dict[str, str], line: int) -> None:
        """An entry of a node's resource history; `on_node` is given for all releases."""
        if attributes.get("rc-code") == "7" and self._is_surplus_probe(attributes):
            self.counts["lrm_rsc_op"] += 1
            return
        self._numbered("lrm_rsc_op", attributes, line)
        known = {"resource": self.resource, "on_node": attributes.get("on_node") or self.uname}
        self._put(self.here["lrm_rsc_op"], ((name, value) for name, value in known.items() if value), line)

    def _is_surplus_probe(self, attributes: dict[str, str]) -> bool:
        """Count a probe that found nothing; beyond the limit only one that is newer than all before it is kept."""
        get = attributes.get
        if (get("operation"), get("interval"), get("op-status")) != ("monitor", "0", "0"):
            return False
        self.probes += 1
        at = get("last-rc-change", "")
        is_surplus = self.probes > MAX_PROBES and at <= self.last_probed
        self.omitted += is_surplus
        self.last_probed = max(self.last_probed, at)
        return is_surplus

    def _nvpair(self, attributes: dict[str, str], line: int) -> None:
        name = attributes.get("name")
        path = self._scope(name) if name else None
        if name and path:
            self._put(path, [(name, attributes.get("value", ""))], line)

    def _scope(self, name: str) -> str | None:
        """Where the path of an nvpair begins, by what it stands in; None if nobody asks for it."""
        for tag in reversed(self.stack):
            match tag:
                case "op" | "lrm_rsc_op" | "group" | "clone" | "master" | "bundle":
                    return None
                case "crm_config" | "rsc_defaults" | "op_defaults":
                    return DEFAULTS[tag]
                case "node" | "node_state":
                    return f"{self.here[tag]}.attribute" if tag in self.here else None
                case "primitive" | "template":
                    return self._of_resource(tag, name)
                case _:
                    continue
        return None

    def _of_resource(self, tag: str, name: str) -> str | None:
        if tag not in self.here:
            return None
        if "meta_attributes" in self.stack:
            return f"{self.here[tag]}.meta"
        return f"{self.here[tag]}.param" if PARAMETER.fullmatch(name) else None
