"""Find logins, denials and requests of the hypervisor in syslog, the journal, the audit log and VMware's log."""

from __future__ import annotations

from collections.abc import Iterator

from pcmklog.database.rows import group_rows
from pcmklog.ingest.time.raw_lines import find_chunks
from pcmklog.lazy_regex import compile_lazily
from pcmklog.state.host.activity import Activity
from pcmklog.state.host.commands import decode_audit_value
from pcmklog.state.host.logs.search import Hit, get_chunks, search_system_logs, search_text
from pcmklog.state.host.logs.service_logs import PAGE_LINES, select_service_logs
from pcmklog.store import Row, Store, once

MAX_CHUNKS = 32  # of about a megabyte: so much of each file is searched, from the end of the time range
DAEMON_FORMATS = ("pacemaker", "corosync")  # how the names of formats begin that no other program writes
OTHER_LOGS = compile_lazily(r"(?:^|[/!])(?:audit\.log|ausearch|vmware-vmsvc)[^/!]*$")
MARKS = (
    b" ssh2",
    b"(to ",
    b"avc:  denied",
    b'apparmor="DENIED"',
    b"guest-",
    b"hv_utils: ",
    b"[powerops] ",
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
        compile_lazily(r"\[powerops\] Executing script: '\S*/(\w+)-vm-default"),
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
    """Yield the activities of a time range, and some near it."""
    system = [
        chunk for chunk in find_chunks(store, since, until) if not (chunk.format or "").startswith(DAEMON_FORMATS)
    ]
    for chunks in group_rows(system, "source").values():
        for chunk in chunks[-MAX_CHUNKS:]:
            yield from _search_once(store, chunk, search_system_logs(store, [chunk], MARKS))
    for log in select_service_logs(store, OTHER_LOGS):
        pages = log.find_pages(store, since, until)
        first, last = pages.start * PAGE_LINES, pages.stop * PAGE_LINES
        inside = [one for one in get_chunks(store, log.source.id) if first - one.lines < one.first_line <= last]
        for chunk in inside[-MAX_CHUNKS:]:
            yield from _search_once(store, chunk, search_text(store, log.source, [chunk], MARKS))


def _search_once(store: Store, chunk: Row, hits: Iterator[Hit]) -> list[Activity]:
    """Return the activities of a chunk; the search, which is lazy, runs only the first time."""
    known = _get_cache(store)
    if chunk.place not in known:
        known[chunk.place] = [found for hit in hits if (found := _parse_denial(hit) or _parse_sentence(hit))]
    return known[chunk.place]


@once
def _get_cache(_store: Store) -> dict[int, list[Activity]]:
    return {}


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
