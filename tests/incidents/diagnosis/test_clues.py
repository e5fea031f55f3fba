"""A line has one role, and a rare error of the failed program stands out."""

from pcmklog.incidents.causes.grading.assessment import order_claims
from pcmklog.incidents.causes.suspects.leads import has_own_error
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import Concluded
from pcmklog.incidents.claims.observed import ProgramLogged
from pcmklog.incidents.comparisons.lead import Lead, NewLine, Relation
from pcmklog.model import Line
from pcmklog.state.host.logs.records import LogLine


def make_lead(program):
    line = LogLine(5.0, "n1", "messages", Line(1, 7), program, 9, "error", "journal is torn")
    return Lead(NewLine(line, is_trouble=True), 6.0, 5.0, "n1", line.proof, relations=(Relation("failed", "shopd"),))


def test_the_line_of_a_cause_is_no_clue():
    cause = Concluded(role="cause", kind="any", values=(), **cite("inferred", Line(1, 7)))
    same, other = (
        ProgramLogged(role="clue", program="shopd", quote=f"{n} left", **cite("same time", Line(1, n))) for n in (7, 8)
    )
    assert [*order_claims([same, other, cause])] == [cause, other]


def test_only_a_rare_error_of_the_failed_program_on_its_node_stands_out():
    own = make_lead("shopd")
    unlike = [own._replace(**change) for change in ({"node": "n2"}, {"is_routine": True}, {"relations": ()})]
    leads = [*unlike, make_lead("systemd"), make_lead("pacemaker-controld"), own]
    assert [lead for lead in leads if has_own_error([lead], "n1")] == [own]
