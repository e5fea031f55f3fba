"""Look the user or group of an error up on its node, and on a peer where the resource has worked."""

from collections.abc import Collection, Mapping
from typing import TYPE_CHECKING

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.incidents.catalogue import make_remedy
from pcmklog.incidents.causes.failure import Failure
from pcmklog.incidents.causes.judging.judge import Condition, judge_condition
from pcmklog.incidents.causes.judging.reach import Strength
from pcmklog.incidents.causes.judging.rulings import Suspect
from pcmklog.incidents.causes.questions import Case, WhyFailed
from pcmklog.incidents.causes.suspects.owners.providers import list_providers
from pcmklog.incidents.claims.base import cite
from pcmklog.incidents.claims.concluded import conclude
from pcmklog.incidents.failures.errors import Error
from pcmklog.incidents.failures.reasons import DENIED, Thing, classify_reason
from pcmklog.incidents.failures.subjects import load_results
from pcmklog.incidents.failures.successes import find_good_peer
from pcmklog.parsers.software.facts import list_other_names
from pcmklog.state.host.collected.accounts import FILES, read_account_ids
from pcmklog.state.placement.needs import is_ordered_after, list_provided

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Cib

"""The classes of errors that files of another owner lead to."""
NO_ACCOUNT = compile_lazily(
    r"(?i)(?:unknown|invalid|no such|bad) (?:user|group)|\bget(?:pw|gr)nam\b|determine (?:user|group) credentials"
    r"|\b(?:user|group)\b.{0,60}(?:not exist|n.t exist|not found)|\b(?:217/USER|216/GROUP)\b"
)
NAME = compile_lazily(r"(?<![\w/.-])\w[\w-]*(?![\w/-])")  # no part of a path


def select_account(names: Collection[str], here: Mapping[str, int], there: Mapping[str, int]) -> str | None:
    """Return the first of some names that the peer knows, and this node does not or under another id."""
    return next((name for name in names if name in there and here.get(name) != there[name]), None) if here else None


def find_other_account(case: Case, error: Error) -> Suspect | None:
    """Return the account that the node lacks, or that has another id than the files on the shared storage."""
    store, finding = case.store, error.subject.finding
    denials = [text for text in error.messages if (reason := classify_reason(text)) and reason.name in DENIED]
    misses = [text for text in error.messages if NO_ACCOUNT.search(text)]
    if not (denials or misses) or (peer := find_good_peer(store, error.subject)) is None:
        return None
    cib = case.load_cib(finding.at)
    names = [*(name for text in (*misses, *denials) for name in NAME.findall(text)), *_list_own_names(cib, error)]
    for kind in FILES:
        here, there = read_account_ids(store, finding.node, kind), read_account_ids(store, peer, kind)
        name = select_account([one for one in names if (denials if one in here else misses)], here, there)
        if name is None:
            continue
        storage = _find_storage(cib, error) if cib and name in here else ""
        results = load_results(store).by_place.get((error.resource, finding.node or ""), ())
        has_worked = any(row.ok and row.task == "start" for row in results)
        strength = Strength.FITS if name not in here or (storage and not has_worked) else Strength.MAY_BREAK
        ruling = judge_condition(
            Condition(strength, [finding.node]), Failure(case, WhyFailed(error.subject, ())).outline
        )
        claim = conclude(
            "AccountDiffers",
            cite("inferred", None, None, finding.node),
            kind=kind,
            name=name,
            number=here.get(name),
            peer=peer,
            peer_number=there[name],
            storage=storage,
            file=FILES[kind],
        )
        values = {"name": name, "old": str(here.get(name, "")), "new": str(there[name]), "peer": peer, "kind": kind}
        remedy = make_remedy(f"align-{kind}" if name in here else "create-account", finding, values)
        return Suspect(ruling, [claim], fix=[remedy])
    return None


def _list_own_names(cib: Cib | None, error: Error) -> list[str]:
    """Return the names under which a resource may run: the values of its parameters, and those of its programs."""
    resource, programs = cib.resources.get(error.resource) if cib else None, {error.subject.agent_name.lower()}
    values = [one.value for one in resource.parameters.values()] if resource else []
    return [*values, *sorted({*programs, *error.subject.agent, *list_other_names(programs)})]


def _find_storage(cib: Cib, error: Error) -> str:
    """Return the file system resource with the path of an error; if it names none, one that the resource follows."""
    if paths := [Thing("path", path) for path in error.list_values("path") if path.startswith("/")]:
        return next((one.resource for one in list_providers(cib, paths)), "")
    mounts = (one.id for one in cib.resources.values() if any(kind == "path" for kind, _ in list_provided(one)))
    return next(
        (one for one in mounts if error.resource in cib.resources and is_ordered_after(cib, error.resource, one)), ""
    )
