"""Link a failure to further objects through the differences between the nodes."""

from collections.abc import Iterable, Iterator

from pcmklog.incidents.claims.base import ReadLine
from pcmklog.incidents.comparisons.changes.ranking import Linker
from pcmklog.incidents.comparisons.changes.value import Link
from pcmklog.incidents.comparisons.lead import ContentDiffers, Lead, LinesDiffer, ValuesDiffer
from pcmklog.incidents.comparisons.objects import NamedObject, ObjectKind, list_objects

MAX_COMPARED, MAX_DIFFERENCES = 40, 3
LEAST_POINTS = 5.5  # nodes differ in much, so a similar name is not enough
KIND_BY_VALUES: dict[str, ObjectKind] = {"package": "package", "user": "user", "group": "user"}
BRIDGING_KINDS = ("path", "package", "interface", "subnet", "user")


def link_differences(leads: Iterable[Lead], linker: Linker, read_line: ReadLine) -> list[Link]:
    """Return the objects that differences add to a failure, such as the interface of a route that one node lacks."""
    rated: dict[str, tuple[float, tuple[NamedObject, ...]]] = {}
    for lead in [*leads][:MAX_COMPARED]:
        for name, objects in _list_parts(lead, read_line):
            best = next(iter(linker.match(objects)), None)
            if best and best.points >= LEAST_POINTS and best.points > rated.get(name, (0.0,))[0]:
                rated[name] = best.points, objects
    closest = sorted(rated.values(), key=lambda pair: -pair[0])[:MAX_DIFFERENCES]
    return [Link("difference", one) for _, objects in closest for one in objects if one.kind in BRIDGING_KINDS]


def _list_parts(lead: Lead, read_line: ReadLine) -> Iterator[tuple[str, tuple[NamedObject, ...]]]:
    """Yield the name and the objects of a difference.  Each differing line of a file counts by itself."""
    subject = lead.subject
    if isinstance(subject, ContentDiffers):
        yield subject.path, (NamedObject("path", subject.path),)
    elif isinstance(subject, ValuesDiffer):
        yield subject.name, (NamedObject(KIND_BY_VALUES.get(subject.kind, "key"), subject.name),)
    elif isinstance(subject, LinesDiffer):
        file = (NamedObject("path", subject.name),) if subject.is_file else ()
        for proof in lead.lines:
            line = read_line(proof)
            yield subject.name, (*file, *list_objects(line.text if line else ""))
