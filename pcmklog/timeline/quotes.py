"""Quote the reason of an event only together with the line that has it."""

from collections.abc import Iterable, Mapping, Sequence

from pcmklog.model import Event


def cite_reason(
    evidence: Sequence[int], events: Mapping[int, Event], reasons: Iterable[str | None]
) -> tuple[tuple[int, ...], str]:
    """Return the events to cite, and the first of the reasons that one of them states word for word, if any.

    The first event of the `evidence` is always cited.
    """
    for reason in filter(None, reasons):
        for number in evidence:
            if number in events and reason in events[number].text:
                return tuple(dict.fromkeys((evidence[0], number))), reason
    return (evidence[0],), ""
