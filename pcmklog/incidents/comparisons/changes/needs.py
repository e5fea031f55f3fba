"""List what a failed operation or daemon depends on.

`list_needs` returns objects, each with the reason why it matters, to which changes are linked.  `Relations` looks for
the names of a failure in any text, such as a log message or a line of a file.
"""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import MONITOR_DELAY_S, ROUNDING_S
from pcmklog.incidents.comparisons.changes.value import Link, LinkKind
from pcmklog.incidents.comparisons.focus import Focus
from pcmklog.incidents.comparisons.lead import Relation, RelationKind
from pcmklog.incidents.comparisons.objects import (
    LOCAL,
    MAX_TEXT,
    NAME,
    PATH,
    NamedObject,
    ObjectKind,
    find_stem,
    is_general,
    list_directories,
    list_objects,
    list_words,
    load_lead_table,
    load_words,
)
from pcmklog.incidents.failures import footprints
from pcmklog.incidents.failures.harm import Failed
from pcmklog.incidents.failures.reasons import classify_reason
from pcmklog.incidents.failures.subjects import PLACE, find_stems
from pcmklog.incidents.failures.successes import FENCING
from pcmklog.parsers.cib.model import Cib, Resource
from pcmklog.parsers.software.facts import find_software, list_other_names, list_port_units
from pcmklog.state.host.boots.dependencies import list_stop_dependencies
from pcmklog.state.host.boots.units import read_unit_changes
from pcmklog.state.host.collected.symlinks import follow_symlinks, map_symlinks
from pcmklog.state.host.logs.lines import read_lines
from pcmklog.state.host.peers.peer_files import FileLine, read_etc_files
from pcmklog.state.placement.history import find_input, load_cib
from pcmklog.state.placement.needs import collect_reachable, map_predecessors, map_primaries
from pcmklog.store import Store

MAX_DEPENDENCIES = 12
LINK_BY_PART: dict[str, LinkKind] = {
    "agent": "agent", "parameter": "parameter", "data": "parameter", "interface": "parameter", "unit": "unit",
    "unit file": "unit", "configured": "configured",
}  # fmt: skip
KIND_BY_PART: dict[str, ObjectKind] = {
    "package": "package",
    "unit": "unit",
    "account": "user",
    "interface": "interface",
}
SECRET = compile_lazily(r"(?i)pass|secret|token|key$")
POINTS: Mapping[RelationKind, float] = {"error": 3.0, "failed": 2.5, "word": 1.5, "needed": 1.5, "topic": 1.5}
FOR_SECOND = 0.5  # the share with which a relation of another kind counts
MIN_WORD = 4  # characters
WEAK_KINDS = ("word", "key", "user", "file")  # of objects that an error may mention in passing
LINK_BY_RELATION: Mapping[RelationKind, LinkKind] = {
    "error": "software",
    "failed": "software",
    "needed": "dependency",
    "topic": "subsystem",
}
MAX_FILES, MAX_LINES = 30, 200  # of the files in each round, and of the lines in each file
VALUE_KINDS = ("path", "address", "subnet", "host", "port", "interface", "user", "unit")
UNIT_DIRECTORY = "/etc/systemd/system"
USER_SWITCH_S = 30.0  # before its failure, in which an agent switches to the account of its service
SWITCHES_USER = compile_lazily(r"\(to ([\w.-]+)\) root on none|pam_unix\(runuser[\w-]*:\w+\): .*\buser ([\w.-]+)")
MAY_SWITCH_USER = compile_lazily(rb"\(to |runuser")


def link_text(kind: LinkKind, text: str) -> list[Link]:
    """Return a link for each object in an error or another text."""
    return [Link(kind, found) for found in list_objects(text)]


def link_error(message: str) -> list[Link]:
    """Return the objects in an error.  A port that is in use also brings the units that usually listen on it."""
    links = link_text("error", message)
    reason = classify_reason(message)
    if reason is None or reason.name != "address in use":
        return links
    ports = [one.name for one in list_objects(message) if one.kind == "port"]
    holders = (Link("port", NamedObject("unit", unit)) for port in ports for unit in list_port_units(port))
    return [*links, *holders]


def merge_links(of_errors: Iterable[Link], standing: Sequence[Link]) -> list[Link]:
    """Return both lists, except that the software's own name in an error counts only as that software."""
    names = (link.needed for link in standing if link.kind in ("unit", "software"))
    own = {find_stem(one.name) for one in names if one and one.kind in ("unit", "package")}
    telling = (
        link for link in of_errors if link.needed and find_stem(link.needed.name.removesuffix(".service")) not in own
    )
    return [*telling, *standing]


def list_needs(store: Store, failed: Failed, cib: Cib | None) -> list[Link]:
    """Return the objects of what failed, and then those of the resources on which it depends."""
    if failed.kind != "operation":
        return [*_link_daemon(store, failed)]
    resources = list_failed_resources(failed, cib)
    links = [link for resource in resources for link in _link_resource(store, resource, failed.node)]
    names = [resource.id for resource in resources] or [failed.resource]
    links += (Link("software", NamedObject("resource", name)) for name in names)
    units = {link.needed.name for link in links if link.needed and (link.kind, link.needed.kind) == ("unit", "unit")}
    if units and failed.operation == "monitor":
        links += link_companions(store, failed, units)
    links += link_accounts(store, failed)
    for resource in list_dependencies(failed, cib):
        own = (link for link in _link_resource(store, resource, failed.node) if link.kind != "agent")
        links += (link._replace(kind="dependency") for link in own)
        links.append(Link("dependency", NamedObject("resource", resource.id)))
    return links


def list_failed_resources(failed: Failed, cib: Cib | None) -> list[Resource]:
    """Return the failed resource, or all fence devices after a failed fencing operation."""
    if cib is None or failed.kind != "operation":
        return []
    if failed.operation == FENCING:
        return [one for one in cib.resources.values() if one.agent.startswith("stonith:")]
    return [cib.resources[failed.resource]] if failed.resource in cib.resources else []


def list_dependencies(failed: Failed, cib: Cib | None) -> list[Resource]:
    """Return the resources that the failed resource starts after, or runs with."""
    if cib is None or failed.resource not in cib.resources:
        return []
    names = list_needed(cib, [failed.resource])[:MAX_DEPENDENCIES]
    return [cib.resources[name] for name in names if name in cib.resources]


def _link_daemon(store: Store, failed: Failed) -> Iterator[Link]:
    daemons = footprints.load_footprints()["daemon"]
    for unit in dict.fromkeys((failed.resource, "corosync")):  # every other daemon needs Corosync
        needs = [*footprints.list_daemon_needs(store, unit, failed.node)]
        links = [_link_need(need) for need in needs]
        unit_files = [need.name for need in needs if need.part == "unit file"]
        yield from link_files(store, failed.node, unit_files)
        libraries = (name for name in daemons[unit].get("libraries", "").split("|") if name.isidentifier())
        links += (Link("software", NamedObject("library", f"lib{name}")) for name in libraries)
        yield from (link if unit == failed.resource else link._replace(kind="dependency") for link in links)
    for row in store.settings("corosync.conf", "nodelist.%addr", failed.node):
        found = (one for one in list_objects(row.value) if one.kind == "address")
        yield from (Link("configured", one) for one in found)


def _link_resource(store: Store, resource: Resource, node: str) -> Iterator[Link]:
    needs = [*footprints.list_resource_needs(store, resource, node)]
    for need in needs:
        link = _link_need(need)
        is_agent_package = need.part == "package" and "agents" in need.name
        yield link._replace(kind="agent") if is_agent_package else link
    yield from _link_parameters(resource)
    software = resource.software
    yield from (Link("software", NamedObject("unit", unit)) for unit in software.units)
    yield from (Link("software", NamedObject("port", port)) for port in software.ports)
    yield from (Link("software", NamedObject("name", tool)) for tool in software.tools)
    accounts = (footprints.find_account(resource), *software.usual_accounts)
    yield from (Link("software", NamedObject("user", name)) for name in accounts if name)
    places = [need.name for need in needs if need.part in ("parameter", "unit file", "own")]
    configuration = [*footprints.fill_paths(resource, software.configuration)]
    yield from (Link("software", NamedObject("path", path)) for path in configuration)
    yield from link_files(store, node, [*places, *configuration])


def _link_need(need: footprints.Need) -> Link:
    kind = "path" if need.name.startswith("/") else KIND_BY_PART.get(need.part, "name")
    link_kind = LINK_BY_PART.get(need.part, "software")
    if link_kind == "parameter" and not need.source:
        link_kind = "software"
    return Link(link_kind, NamedObject(kind, need.name))


def _link_parameters(resource: Resource) -> Iterator[Link]:
    for name in resource.parameters:
        value = resource.parameters.text(name)
        if SECRET.search(name) or name.startswith("pcmk_") or is_general(value):
            continue
        found = list_objects(f"{name}={value}" if name.endswith("port") else value)
        yield from (Link("parameter", one) for one in found)


class Relations:
    """The names that tie a text to a focus.  `cib` is the configuration of that time, if the bundle has one."""

    def __init__(self, store: Store, focus: Focus) -> None:
        found = find_input(store, focus.last_symptom) or find_input(store)
        self.cib = load_cib(store, found.source) if found else None
        self.cib_source = found.source if found else None
        hosts = [row.name for row in store.table("node")] + [
            self.cib.properties.text("cluster-name") if self.cib else ""
        ]
        self._general = load_words("general_words") | {word for host in hosts for word in list_words(host)}
        self._names: dict[str, Relation] = {}
        self._folders: dict[str, Relation] = {}
        proofs = [proof for finding in focus.findings for proof in finding.evidence[:2]]
        self.symptoms = [line.text for lines in store.evidences(proofs, most=1) for line in lines]
        self.failed = [*dict.fromkeys((*focus.resources, *self._find_named_resources()))]
        self.needed = [*(list_needed(self.cib, self.failed) if self.cib else ()), *focus.victims]
        if self.cib and not focus.findings:  # any service may be the one that somebody asks about
            self.needed = [*self.cib.resources]
        self._add_topics()
        for kind, names in (("needed", self.needed), ("failed", self.failed)):
            self._add(kind, (word for name in names for word in self._describe_resource(name)))  # type: ignore[arg-type]
        self._add("failed", (finding.daemon for finding in focus.findings if finding.daemon))
        self._add("failed", (subject.agent_name for subject in focus.subjects if subject.agent_name))

    def add_errors(self, messages: Iterable[str]) -> None:
        """Let what these errors name tie a text too."""
        for message in messages:
            objects = list_objects(message)
            self._add("word", (one.name for one in objects if one.kind in WEAK_KINDS))
            self._add("error", (one.name for one in objects if one.kind not in WEAK_KINDS))

    def find(self, text: str) -> tuple[Relation, ...]:
        """Return the strongest relation of each kind that a text has, the strongest first."""
        found = {self._names[word] for word in list_words(text) & self._names.keys()}
        if self._folders and "/" in text:
            found |= {self._folders[path] for path in self._folders.keys() & PATH.findall(text[:MAX_TEXT].lower())}
        if len(found) < 2:
            return tuple(found)
        best = {relation.kind: relation for relation in sorted(found, key=lambda one: (len(one.name), one.name))}
        return tuple(best[kind] for kind in POINTS if kind in best)

    def list_links(self, kinds: Collection[RelationKind]) -> Iterator[Link]:
        """Yield the names of some kinds as links, which also match the arguments of the cluster's tools."""
        for key, relation in self._names.items():
            if relation.kind not in kinds:
                continue
            name = key if relation.kind == "topic" else relation.name
            object_kinds: tuple[ObjectKind, ...] = ("cluster word", "resource", "name")
            if relation.kind == "topic":
                object_kinds = ("cluster word", "word")
            elif name.startswith("/"):
                object_kinds = ("path",)
            yield from (Link(LINK_BY_RELATION[relation.kind], NamedObject(kind, name)) for kind in object_kinds)

    def _add(self, kind: RelationKind, names: Iterable[str]) -> None:
        for name in names:
            key, relation = name.lower().rstrip("/"), Relation(kind, name)
            if len(key) < MIN_WORD - 1 or key in self._general or key in LOCAL or key in load_words("general_folders"):
                continue
            known = self._names.get(key)
            if known is None or (POINTS[kind] > POINTS[known.kind] and known.kind != "failed"):
                self._names[key] = relation
            for folder in list_directories(key):
                self._folders.setdefault(folder, Relation(kind, folder))

    def _add_topics(self) -> None:
        agents = (
            [self.cib.resources[name].agent for name in self.failed if name in self.cib.resources] if self.cib else []
        )
        logged = {word for text in (*self.symptoms, *agents) for word in list_words(text)}
        for topic, entry in load_lead_table()["topics"].items():
            if not entry["signs"] or not logged.isdisjoint(entry["signs"].split()):
                self._names |= dict.fromkeys(entry["words"].split(), Relation("topic", topic))

    def _find_named_resources(self) -> list[str]:
        words = {word for text in self.symptoms for word in NAME.findall(text.lower())}
        return [name for name in (self.cib.resources if self.cib else ()) if name.lower() in words]

    def _describe_resource(self, name: str) -> Iterator[str]:
        """Yield the names of a resource, of its software, and the places among its parameters."""
        yield name
        resource = self.cib.resources.get(name) if self.cib else None
        agent = resource.agent_type.removesuffix(".service") if resource else ""
        if self.cib and resource:
            yield from (parent.id for parent in self.cib.ancestors(resource))
            yield from _list_places(resource)
        if not find_software(agent).is_infrastructure:
            stems = find_stems(agent or name)
            yield from (agent, *sorted(stems), *sorted(list_other_names({agent.lower(), *stems})))


def rate_relations(relations: Iterable[Relation]) -> float:
    """Return the points for the relations of a text."""
    best, second, *_ = (*(POINTS[relation.kind] for relation in relations), 0.0, 0.0)
    return best + FOR_SECOND * second


def _list_places(resource: Resource) -> Iterator[str]:
    for name, value in resource.parameters.items():
        if PLACE.fullmatch(value.value) or name.endswith(("port", "nic", "device", "vgname", "volgrpname")):
            yield value.value


def list_needed(cib: Cib, failed: Iterable[str]) -> list[str]:
    """Return the resources that the failed ones come after or run with."""
    units = {unit for name in failed for unit in cib.units(name)}
    graphs = map_predecessors(cib), map_primaries(cib)
    needed = {name for graph in graphs for unit in units for name in collect_reachable(graph, unit)}
    return sorted(needed - units)


# ---------------------------------------------------------------------- collected files and logs
# Find what a failed service depends on from its collected files and from the logs around its operations.


def link_files(store: Store, node: str, places: Collection[str]) -> list[Link]:
    """Return the objects in the collected files at or below some places, and in the files that those refer to."""
    links = [*_link_lines(_read_files(store, node, places))]
    needed = [link.needed for link in links if link.needed]
    included = {one.name for one in needed if one.kind == "path"}
    included |= {f"{UNIT_DIRECTORY}/{one.name}.service" for one in needed if one.kind == "unit"}
    return [*links, *_link_lines(_read_files(store, node, included.difference(places)))]


def _read_files(store: Store, node: str, places: Collection[str]) -> dict[str, list[FileLine]]:
    """Return the files of a node.  A peer's copy stands in for a file that was removed or not collected."""
    wanted = {place for place in places if place.startswith("/etc/") and not is_general(place)}
    if not wanted:
        return {}
    files: dict[str, list[FileLine]] = {}

    def is_wanted(path: str) -> bool:
        return path not in files and not wanted.isdisjoint((path, *list_directories(path)))

    for name in dict.fromkeys((node, *(row.name for row in store.table("node")))):
        if len(files) < MAX_FILES:
            files |= read_etc_files(store, name, is_wanted)
    return dict([*files.items()][:MAX_FILES])


def _link_lines(files: dict[str, list[FileLine]]) -> Iterator[Link]:
    for lines in files.values():
        texts = (line.text.replace("=-/", "=/") for line in lines[:MAX_LINES])  # systemd's mark of an optional file
        found = (one for text in texts for one in list_objects(text) if one.kind in VALUE_KINDS)
        yield from (Link("configured", one) for one in found)


def link_accounts(store: Store, failed: Failed) -> Iterator[Link]:
    """Yield the accounts to which root switched without a terminal during a failed operation, as agents do."""
    for line in read_lines(store, failed.node, failed.at - USER_SWITCH_S, failed.at + 1, having=MAY_SWITCH_USER):
        if (match := SWITCHES_USER.search(line.message)) and not is_general(name := match[1] or match[2]):
            yield Link("account", NamedObject("user", name))


def link_companions(store: Store, failed: Failed, units: Collection[str]) -> Iterator[Link]:
    """Yield the units that systemd stopped together with a failed one, as it does when one requires the other."""
    steps = read_unit_changes(store, failed.node, failed.at - MONITOR_DELAY_S, failed.at + ROUNDING_S)
    stops = [(step.name.removesuffix(".service"), step) for step in steps if step.action in ("stopping", "stopped")]
    own = [step for name, step in stops if name in units]
    first = next((step for step in reversed(own) if step.action == "stopping"), own[-1] if own else None)
    for dependency in list_stop_dependencies(store, first.node, first.name, first.ts) if first else ():
        yield Link("companion", NamedObject("unit", dependency.step.name.removesuffix(".service")))


def resolve_symlinks(store: Store, failed: Failed, links: Sequence[Link]) -> list[Link]:
    """Return the paths to which the needed ones lead through symbolic links."""
    symlinks = map_symlinks(store, failed.node, failed.at)
    paths = (link.needed.name for link in links if link.needed and link.needed.kind == "path")
    return [Link("symlink", NamedObject("path", to)) for path in paths for _, to in follow_symlinks(symlinks, path)]
