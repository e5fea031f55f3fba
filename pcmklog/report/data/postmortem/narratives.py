"""Add the narrative of each incident to the post-mortem of a report."""

import logging
from collections.abc import Mapping

from pcmklog.database.internal_errors import contain_errors
from pcmklog.report.data.postmortem.timeline import add_timeline
from pcmklog.report.data.postmortem.types import Postmortem
from pcmklog.report.narrative.build import write_narrative
from pcmklog.report.narrative.context import IncidentContext
from pcmklog.report.narrative.types import WORDING

logger = logging.getLogger(__name__)


def add_narratives(postmortem: Postmortem, cases: Mapping[str, IncidentContext]) -> None:
    """Add the narrative of each incident.  `cases` are the incidents by their IDs."""
    for incident in (*postmortem["incidents"], *postmortem["other_incidents"]):
        case = cases[incident["id"]]
        with contain_errors(case.store, WORDING), case.report.bind_day():
            incident["narrative"] = write_narrative(case, incident["waterfall"])
            add_timeline(incident)
        for violation in case.violations:
            if violation["is_left_out"]:
                message = "A sentence about incident %s was left out, because it failed the check that %s."
                logger.warning(message, incident["id"], violation["law"])
