"""Find the parameter of a failed resource whose value its error quotes."""

from collections.abc import Collection
from dataclasses import replace
from typing import TYPE_CHECKING

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.incidents.catalogue import make_remedy
from pcmklog.incidents.causes.failure import Utterance
from pcmklog.incidents.causes.judging.rulings import PROVEN, Suspect
from pcmklog.incidents.causes.questions import Case, WhoSet
from pcmklog.incidents.causes.suspects.agent_lines import suspect_line
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import conclude
from pcmklog.incidents.failures.agent_lines import read_meaning
from pcmklog.incidents.failures.errors import Error
from pcmklog.incidents.failures.line_ties import names_any
from pcmklog.incidents.failures.ranking import list_own_lines
from pcmklog.incidents.failures.reasons import classify_reason
from pcmklog.state.config.origins import find_origin
from pcmklog.state.config.secret_values import has_secret

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Values

USER = compile_lazily(r"(?i)user(?:_?name)?$|login$")
PASSWORD = compile_lazily(r"(?i)pass(?:w(?:or)?d)?$")


def select_parameter(parameters: Values, named: Collection[str]) -> str | None:
    """Return the parameter that has one of these values, if it is the only one and no secret."""
    found = [
        name for name, one in parameters.items() if one.value.rstrip("/") in named and not has_secret(name, one.value)
    ]
    return found[0] if len(found) == 1 else None


def select_login(parameters: Values, refusals: Collection[str]) -> tuple[str, str] | None:
    """Return the parameter with the user that was refused, and that of its password: the two begin alike."""
    users = (name for name, one in parameters.items() if USER.search(name) and one.value)
    for user in (name for name in users if any(names_any(text, [parameters.text(name)]) for text in refusals)):
        prefix = USER.sub("", user)
        for password in (name for name in parameters if PASSWORD.search(name) and PASSWORD.sub("", name) == prefix):
            return user, password
    return None


def _find_stated_reason(case: Case, error: Error, user: str) -> Suspect | None:
    """Return what the server logged on the account that it refused; it tells its client less."""
    subject = error.subject
    for line in list_own_lines(case.store, subject):
        meaning = read_meaning(subject.software, line.message)
        if meaning and meaning.is_own and meaning.values.get("role") == user:
            said = Utterance(line.message, meaning, subject.agent_name, line.proof, line.ts)
            return replace(suspect_line(subject.finding, None, said), ruling=PROVEN, gives_way=False)
    return None


def find_refused_login(case: Case, error: Error) -> Suspect | None:
    """Return the parameters with which an agent logs in, and their change if that came after its last good start."""
    finding = error.subject.finding
    refusals = [text for text in error.messages if (one := classify_reason(text)) and one.name == "login refused"]
    cib = case.load_cib(finding.at) if refusals else None
    resource = cib.resources.get(error.resource) if cib else None
    if resource is None or (found := select_login(resource.parameters, refusals)) is None:
        return None
    user, password = found
    login = resource.parameters.text(user)
    if stated := _find_stated_reason(case, error, login):
        return stated
    support = cite("inferred", None, None, finding.node)
    claim = conclude(
        "LoginRefused", support, resource=resource.id, user=login, user_parameter=user, password_parameter=password
    )
    ids = resource.parameters.ids(user, password)
    change = find_origin(case.store, ids, finding.at)
    worked = [ended for _, _, ended in error.subject.good_runs if ended <= error.at]
    is_new = change is not None and bool(worked) and change.ts > max(worked)
    values = {"name": password, "user": login, "fence device": resource.id}
    remedy = make_remedy("set-device-password" if resource.is_fence_device else "set-password", finding, values)
    origins = [WhoSet(ids, finding.at, error.subject.began)] if is_new else []
    return Suspect(PROVEN, [claim], [remedy], questions=origins)
