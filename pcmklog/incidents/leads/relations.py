"""Find the names that tie a text to a failure: those of what failed, of what that needs, and those in its errors."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping

from pcmklog.incidents.failures.subjects import PLACE, find_stems
from pcmklog.incidents.leads.focus import Focus
from pcmklog.incidents.leads.lead import Relation, RelationKind, load_lead_table
from pcmklog.incidents.leads.objects import (
    LOCAL,
    MAX_TEXT,
    NAME,
    PATH,
    list_directories,
    list_objects,
    list_words,
    load_words,
)
from pcmklog.parsers.cib.model import Cib, Resource
from pcmklog.parsers.software.facts import find_software, list_other_names
from pcmklog.state.placement.history import find_input, load_cib
from pcmklog.state.placement.needs import collect_reachable, map_predecessors, map_primaries
from pcmklog.store import Store

POINTS: Mapping[RelationKind, float] = {"error": 3.0, "failed": 2.5, "word": 1.5, "needed": 1.5, "topic": 1.5}
FOR_SECOND = 0.5  # the share with which a relation of another kind counts
MIN_WORD = 4  # characters
WEAK_KINDS = ("word", "key", "user", "file")  # of objects that an error may mention in passing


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
