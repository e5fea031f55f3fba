"""Put the CIB and corosync.conf into a compact form: one part for each resource, constraint and section."""

from collections.abc import Iterator

from pcmklog.incidents.comparisons.lead import Configured
from pcmklog.parsers.cib.model import Cib
from pcmklog.parsers.cib.tree import Element
from pcmklog.state.config.config_files import ConfigFile

Pairs = tuple[tuple[str, str], ...]
RESOURCES = ("primitive", "group", "clone", "master", "bundle", "template")
SETS = {"instance_attributes": "", "cluster_property_set": "", "meta_attributes": "meta", "utilization": "utilization"}
SELF_EVIDENT = ("id", "class", "provider", "type", "uname", "description")
SET_BY_PACEMAKER = ("dc-version", "cluster-infrastructure", "cluster-name", "last-lrm-refresh")
NO_WATCHDOG = ("have-watchdog", "false")


def list_cib_parts(cib: Cib) -> Iterator[tuple[Element, Configured]]:
    """Yield the parts of the configuration that say anything, in the order of the file."""
    for section in (child for top in cib.root.find_all("configuration") for child in top.children):
        if section.tag in ("crm_config", "rsc_defaults", "op_defaults"):
            yield section, Configured(section.tag, tuple(("", pairs) for _, pairs in _list_sections(section)))
        elif section.tag == "resources":
            yield from ((element, _describe(element)) for element in section.walk() if element.tag in RESOURCES)
        elif section.tag in ("nodes", "constraints", "fencing-topology"):
            yield from ((element, _describe(element)) for element in section.children)


def _describe(element: Element) -> Configured:
    agent = ":".join(filter(None, map(element.get, ("class", "provider", "type")))) if element.tag != "node" else ""
    members = " ".join(child.id for child in element.children if child.tag in RESOURCES)
    title = " ".join(filter(None, (element.tag, element.get("uname") or element.id, agent, members and f"({members})")))
    own = (("", _list_attributes(element)),) if _list_attributes(element) else ()
    return Configured(title, (*own, *_list_sections(element)))


def _list_sections(element: Element) -> Iterator[tuple[str, Pairs]]:
    for child in element.children:
        if child.tag in SETS:
            pairs = ((pair.get("name"), pair.get("value")) for pair in child.find_all("nvpair"))
            if kept := tuple(pair for pair in pairs if pair[0] not in SET_BY_PACEMAKER and pair != NO_WATCHDOG):
                yield SETS[child.tag], kept
        elif child.tag == "op":
            settings = (pair for pair in _list_attributes(child) if pair[0] != "name" and pair[1] not in ("0", "0s"))
            yield f"op {child.get('name')}", tuple(settings)
        elif child.tag == "resource_ref":
            yield child.id, ()
        elif child.tag not in (*RESOURCES, "nvpair", "operations"):
            yield child.tag, _list_attributes(child)
        if child.tag not in RESOURCES:
            yield from _list_sections(child)


def _list_attributes(element: Element) -> Pairs:
    return tuple(pair for pair in element.attributes.items() if pair[0] not in SELF_EVIDENT)


def list_file_parts(file: ConfigFile) -> Iterator[tuple[int, Configured]]:
    """Yield the sections of corosync.conf or cluster.conf, each with its first line."""
    parts: dict[str, dict[str, list[tuple[str, str]]]] = {}
    lines: dict[str, int] = {}
    for path, row in sorted(file.values.items(), key=lambda item: item[1].line):
        top, _, rest = path.removeprefix("cluster.").partition(".")
        section, _, name = rest.rpartition(".")
        parts.setdefault(top, {}).setdefault(section, []).append((name or top, row.value))
        lines.setdefault(top, row.line)
    for top, sections in parts.items():
        yield lines[top], Configured(top, tuple((name, tuple(pairs)) for name, pairs in sections.items()), is_xml=False)
