"""Find the unmanaged members of groups in `crm_mon` text that keep an earlier member from being stopped."""

from collections.abc import Sequence

from pcmklog.parsers.status._snapshot import Fact, Snapshot, TextLine

HEADING = "Resource Group: "


class GroupReader:
    """Follows the members of a group, which are indented below its heading in the order in which they start."""

    def __init__(self) -> None:
        self._depth: int | None = None
        self._running: Fact | None = None

    def read(self, snapshot: Snapshot, line: TextLine, facts: Sequence[Fact]) -> None:
        """Read a line with its facts, and add a fact if it shows an unmanaged member after a managed one."""
        depth = len(line.text) - len(line.text.lstrip())
        if HEADING in line.text:
            self._depth, self._running = depth, None
            return
        if self._depth is None or depth <= self._depth:
            self._depth = None
            return
        for fact in (one for one in facts if one.subject == "resource"):
            if fact.state == "started":
                self._running = fact
            elif fact.state == "unmanaged" and self._running and self._running.node == fact.node:
                earlier = self._running.name
                snapshot.add(fact.line, "member", fact.name, "holds", said=fact.said, node=fact.node, action=earlier)
