"""Was the file that an error names edited just before?  The error may come from a peer that was refused."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Collection, Iterable
from dataclasses import replace

from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import EditNamed
from pcmklog.incidents.diagnosis.catalogue import make_remedy
from pcmklog.incidents.diagnosis.citations import cite_activity
from pcmklog.incidents.diagnosis.questions import SLACK_S, Link
from pcmklog.incidents.failures.subjects import LOOK_BACK_S
from pcmklog.state.host.activities import read_effects
from pcmklog.state.host.commands.effects import Effect, is_on
from pcmklog.state.host.logs.lines import LogLine
from pcmklog.store import Store

FILE_NAME = re.compile(r"[\w./-]*\w\.\w+")


def blame_named_edit(store: Store, error: LogLine, nodes: Collection[str]) -> Link:
    """Return the edit, on one of the nodes of a service, of the file that its error names."""
    if (edit := select_named_edit(read_effects(store), error, nodes)) is None:
        return Link()
    support = cite("inferred", edit.activity.proof, edit.ts, edit.node)
    claim = EditNamed(role="cause", target=edit.target, seconds=max(0.0, error.ts - edit.ts), **support)
    later = (one for one in read_effects(store) if one.ts > edit.ts and is_on(one, edit.node))
    remedy = make_remedy(
        "written", edit.target, {"path": edit.target, "node": edit.node or "", "place": edit.node or "the node"}
    )
    remedies = () if any(one.target == edit.target for one in later) else (replace(remedy, restores=False),)
    return Link((cite_activity(edit.activity, "cause", "inferred"), claim), remedies=remedies)


def select_named_edit(effects: Iterable[Effect], error: LogLine, nodes: Collection[str]) -> Effect | None:
    """Return the last edit shortly before an error that has the file's path or its name alone."""
    names = set(FILE_NAME.findall(error.message))
    edits = (one for one in effects if one.kind == "written" and -SLACK_S <= error.ts - one.ts <= LOOK_BACK_S)
    named = (one for one in edits if not names.isdisjoint((one.target, posixpath.basename(one.target))))
    return max((one for one in named if any(is_on(one, node) for node in nodes)), key=lambda one: one.ts, default=None)
