"""The key `not_checked` of the JSON report."""

from collections.abc import Sequence

from pcmklog.database.stamps import load_event_times
from pcmklog.model import Section
from pcmklog.rule import Rule
from pcmklog.store import Store

PROGRAMS = {"messaging": "Corosync or CMAN", "mcp": "pacemakerd", "": "the system"}


def list_unchecked_rules(store: Store, rules: Sequence[Rule]) -> list[Section]:
    """Return the rules that could find nothing, because the bundle or one node lacks the logs that they read."""
    nodes = sorted(node.name for node in store.table("node") if node.has_logs)
    roles_by_kind: dict[str, set[str]] = {}
    for row in store.rows("select distinct kind, role from event"):
        roles_by_kind.setdefault(row.kind, set()).add(row.role)
    rows = []
    for rule in rules:
        roles = {role for kind in rule.reads for role in roles_by_kind.get(kind, ())}
        if rule.reads and not roles:
            rows.append(
                {"code": rule.code, "node": None, "reason": "the bundle has none of the log lines that it needs"}
            )
        elif rule.reads:
            reason = f"no log lines of {_name_programs(roles)}"
            rows += [
                {"code": rule.code, "node": node, "reason": reason}
                for node in nodes
                if not roles.intersection(load_event_times(store)[node].roles)
            ]
    return rows


def _name_programs(roles: set[str]) -> str:
    """Return the programs that have these roles.  Several daemons of Pacemaker are named "Pacemaker"."""
    of_pacemaker = sorted(roles - {"messaging", ""})
    names = ["Pacemaker" if len(of_pacemaker) > 1 else PROGRAMS.get(role, f"the {role}") for role in of_pacemaker[:1]]
    names += [PROGRAMS[role] for role in ("messaging", "") if role in roles]
    return " or ".join(names)
