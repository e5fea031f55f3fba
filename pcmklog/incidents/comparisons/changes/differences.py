"""Select the differences between the nodes that share an object with a failure."""

from collections.abc import Iterable, Iterator

from pcmklog.incidents.assessment import ReadLine
from pcmklog.incidents.comparisons.changes.ranking import Linker
from pcmklog.incidents.comparisons.changes.value import Difference, Link
from pcmklog.incidents.comparisons.lead import ContentDiffers, Lead, LinesDiffer, ValuesDiffer
from pcmklog.incidents.comparisons.objects import NamedObject, ObjectKind, list_objects
from pcmklog.model import Line

MAX_COMPARED, MAX_DIFFERENCES = 40, 3
LEAST_POINTS = 5.5  # nodes differ in much, so a similar name is not enough
KIND_BY_VALUES: dict[str, ObjectKind] = {"package": "package", "user": "user", "group": "user"}
BRIDGING_KINDS = ("path", "package", "interface", "subnet", "user")


def select_differences(leads: Iterable[Lead], linker: Linker, read_line: ReadLine) -> list[Difference]:
    """Return the differences with the closest link first."""
    rated: dict[str, tuple[float, Difference]] = {}
    for lead in [*leads][:MAX_COMPARED]:
        for name, objects, proof in _list_parts(lead, read_line):
            best = next(iter(linker.match(objects)), None)
            if best and best.points >= LEAST_POINTS and best.points > rated.get(name, (0.0,))[0]:
                rated[name] = best.points, Difference(name, best.shared, best.link, proof, objects)
    return [difference for _, difference in sorted(rated.values(), key=lambda pair: -pair[0])][:MAX_DIFFERENCES]


def _list_parts(lead: Lead, read_line: ReadLine) -> Iterator[tuple[str, tuple[NamedObject, ...], int | Line | None]]:
    """Yield the name, the objects and the proof of a difference; each differing line of a file counts by itself."""
    subject = lead.subject
    if isinstance(subject, ContentDiffers):
        yield subject.path, (NamedObject("path", subject.path),), None
    elif isinstance(subject, ValuesDiffer):
        yield subject.name, (NamedObject(KIND_BY_VALUES.get(subject.kind, "key"), subject.name),), lead.proof
    elif isinstance(subject, LinesDiffer):
        file = (NamedObject("path", subject.name),) if subject.is_file else ()
        for proof in lead.lines:
            line = read_line(proof)
            yield subject.name, (*file, *list_objects(line.text if line else "")), proof


def link_differences(differences: Iterable[Difference]) -> list[Link]:
    """Return the objects that differences add to a failure, such as the interface of a route that one node lacks."""
    return [
        Link("difference", one, source=difference.name)
        for difference in differences
        for one in difference.objects
        if one.kind in BRIDGING_KINDS
    ]
