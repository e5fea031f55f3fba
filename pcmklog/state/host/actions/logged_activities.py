"""Find logins, denials and requests of the hypervisor in syslog, the journal, the audit log and VMware's log."""

import re
from collections.abc import Iterator

from pcmklog.common import packaged
from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.common.windows import BOOT_S
from pcmklog.state.history.change import Change
from pcmklog.state.host.actions.activity import Activity
from pcmklog.state.host.boots.boot_spans import list_boot_spans
from pcmklog.state.host.boots.shutdowns import find_host_shutdown
from pcmklog.state.host.commands.logged import decode_audit_value
from pcmklog.state.host.logs.search import Hit, find_in_service_log, find_in_system_logs, select_system_chunks
from pcmklog.state.host.logs.service_logs import select_service_logs
from pcmklog.store import Store

OTHER_LOGS = compile_lazily(r"(?:^|[/!])(?:audit\.log|ausearch|vmware-vmsvc)[^/!]*$")
TABLE = packaged.table("pcmklog.state.host.actions", "logged_activities.toml")
MARKS = tuple(mark.encode() for mark in TABLE["marks"])
# setroubleshoot: signature.py.  It does not tell the mode; getattr is also checked on a file that its owner has closed.
ALERT = compile_lazily(
    r"SELinux is preventing (?:\S*/)?(?P<comm>\S+) from '?(?!getattr a)(?P<access>[\w, ]+)'? access(?:es)? on the "
    r"\w+ (?:port (?P<src>\d+)|(?P<name>\S+))\. For complete"
)
DENIAL = compile_lazily(r'avc:  denied  \{ (?P<access>[\w ]+) \}|apparmor="DENIED" operation="(?P<operation>\w+)"')
AUDIT_FIELD = compile_lazily(r'\b(comm|path|name|src|dest|tclass|permissive)=("[^"]*"|\S+)')


def read_logged_activities(store: Store, since: float, until: float) -> Iterator[Activity]:
    """Return the activities of a time range."""
    said = (_parse_sentence(store, hit) for hit in _find_lines(store, since, until))
    return filter(None, (*said, *(denial.activity for denial in list_denials(store, since, until))))


def list_denials(store: Store, since: float, until: float) -> Iterator[Change]:
    """Return the denials, each with its program as `detail`; those of setroubleshoot only where audit has none."""
    hits = _find_lines(store, since, until)
    audited = {hit.node for hit in hits if DENIAL.search(hit.text)}
    return filter(None, (_parse_denial(hit, DENIAL if hit.node in audited else ALERT) for hit in hits))


def is_of_boot_or_shutdown(store: Store, hit: Hit) -> bool:
    """Return whether the node of a line was coming up or going down."""
    spans = list_boot_spans(store, hit.node or "", hit.ts - BOOT_S, hit.ts + BOOT_S)
    is_booting = any(one.includes(hit.ts, hit.proof) for one in [one for one in spans if one.is_exact] or spans)
    return is_booting or find_host_shutdown(store, hit.node, hit.ts) is not None


def _find_lines(store: Store, since: float, until: float) -> list[Hit]:
    hits = [*find_in_system_logs(store, select_system_chunks(store, since, until), MARKS)]
    for log in select_service_logs(store, OTHER_LOGS):
        hits += find_in_service_log(store, log, (since, until), MARKS)
    return [hit for hit in hits if since <= hit.ts <= until]


def _parse_sentence(store: Store, hit: Hit) -> Activity | None:
    for row in TABLE["line"]:
        found = re.search(row["pattern"], hit.text)
        if found and not (row.get("only_while_up") and is_of_boot_or_shutdown(store, hit)):
            text = row["text"].format(*found.groups())
            return Activity(hit.ts, hit.node, row["kind"], text, found[1].lower(), hit.proof)
    return None


def _parse_denial(hit: Hit, pattern: re.Pattern[str]) -> Change | None:
    """Return a denial of SELinux or AppArmor; in permissive mode it is logged, but nothing was denied."""
    found = pattern.search(hit.text)
    values = found.groupdict("") | dict(AUDIT_FIELD.findall(hit.text)) if found else {}
    if found is None or values.get("permissive") == "1":
        return None
    program = decode_audit_value(values.get("comm", "a process"))
    port = values.get("src") or values.get("dest")
    target = f"port {port}" if port else decode_audit_value(values.get("path") or values.get("name", ""))
    module, access = ("SELinux", found["access"]) if found["access"] else ("AppArmor", found["operation"])
    text = f"{module} denied {program}: {access} {target or values.get('tclass', '')}".rstrip()
    act = Activity(hit.ts, hit.node, "denial", text, f"{program} {target}".rstrip(), hit.proof)
    act = act._replace(tool="setroubleshoot") if pattern is ALERT else act
    return Change(f"{module.lower()}{'-port' if port else ''}-denied", port or target, hit.node, act, program)
