"""Find logins, denials and requests of the hypervisor in syslog, the journal, the audit log and VMware's log."""

from __future__ import annotations

from collections.abc import Iterator

from pcmklog.lazy_regex import compile_lazily
from pcmklog.state.host.activity import Activity
from pcmklog.state.host.commands.logged import decode_audit_value
from pcmklog.state.host.logs.search import Hit
from pcmklog.state.host.logs.service_logs import select_service_logs
from pcmklog.state.host.marked_lines import find_in_service_log, find_in_system_logs, select_system_chunks
from pcmklog.store import Store

OTHER_LOGS = compile_lazily(r"(?:^|[/!])(?:audit\.log|ausearch|vmware-vmsvc)[^/!]*$")
MARKS = (
    b" ssh2",
    b"(to ",
    b"avc:  denied",
    b'apparmor="DENIED"',
    b"guest-",
    b"hv_utils: ",
    b"powerops] ",
    b"remote event",
)
# The kind, the line, and what is said of it; the first group is the subject.
SENTENCES = (
    ("login", compile_lazily(r"Accepted \S+ for (\S+) from (\S+) port \d+ ssh2"), "{0} logged in from {1}"),
    # Without a terminal it is a script, such as a resource agent.
    ("login", compile_lazily(r"(?<!FAILED SU )\(to (\S+)\) (\S+) on (?!none)\S+$"), "{1} became {0} with su"),
    ("cloud", compile_lazily(r"guest-(fsfreeze) called"), "the hypervisor had the file systems frozen"),
    ("cloud", compile_lazily(r"guest-(shutdown) called"), "the hypervisor asked for a shutdown"),
    ("cloud", compile_lazily(r"hv_utils: (Shutdown) request received"), "the hypervisor asked for a shutdown"),
    (
        "cloud",
        compile_lazily(r"[\[:]powerops\] (?:\[\d+\] )?Executing script: '\S*/(\w+)-vm-default"),
        "VMware Tools ran its {0} script",
    ),
    (
        "cloud",
        compile_lazily(r"handling remote event \S+ \((\w+); nodes = (.*)\)"),
        "Azure announced a {0} event for {1}",
    ),
)
DENIAL = compile_lazily(r'avc:  denied  \{ (?P<access>[\w ]+) \}|apparmor="DENIED" operation="(?P<operation>\w+)"')
AUDIT_FIELD = compile_lazily(r'\b(comm|path|name|src|dest|tclass|permissive)=("[^"]*"|\S+)')


def read_logged_activities(store: Store, since: float, until: float) -> Iterator[Activity]:
    """Return the activities of a time range."""
    hits = [*find_in_system_logs(store, select_system_chunks(store, since, until), MARKS)]
    for log in select_service_logs(store, OTHER_LOGS):
        hits += find_in_service_log(store, log, (since, until), MARKS)
    return filter(None, (_parse_denial(hit) or _parse_sentence(hit) for hit in hits if since <= hit.ts <= until))


def _parse_sentence(hit: Hit) -> Activity | None:
    for kind, pattern, sentence in SENTENCES:
        if found := pattern.search(hit.text):
            return Activity(hit.ts, hit.node, kind, sentence.format(*found.groups()), found[1].lower(), hit.proof)
    return None


def _parse_denial(hit: Hit) -> Activity | None:
    """Return a denial of SELinux or AppArmor; in permissive mode it is logged, but nothing was denied."""
    found = DENIAL.search(hit.text)
    values = dict(AUDIT_FIELD.findall(hit.text)) if found else {}
    if found is None or values.get("permissive") == "1":
        return None
    program = decode_audit_value(values.get("comm", "a process"))
    port = values.get("src") or values.get("dest")
    target = f"port {port}" if port else decode_audit_value(values.get("path") or values.get("name", ""))
    module, access = ("SELinux", found["access"]) if found["access"] else ("AppArmor", found["operation"])
    text = f"{module} denied {program}: {access} {target or values.get('tclass', '')}".rstrip()
    return Activity(hit.ts, hit.node, "denial", text, f"{program} {target}".rstrip(), hit.proof)
