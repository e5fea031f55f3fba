"""What the page needs to show its times in another zone (assets/zones.js)."""

from datetime import datetime

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.report import facts, wording
from pcmklog.report.blocks.quotations import NODE_TIME_REMARK
from pcmklog.report.data.types import Report
from pcmklog.report.facts import Row
from pcmklog.report.parts.account import Account

TIME_OR_DATE = compile_lazily(r"\d\d:\d\d(?::\d\d)?|\d{4}-\d\d-\d\d")
CONTEXT = 10  # characters on each side of a quoted time, by which it is recognised
MAX_QUOTED_TIMES = 1000


def list_zones(report: Report) -> dict[str, str]:
    """Return the zones that the switch offers first, each with who uses it."""
    nodes: dict[str, list[str]] = {}
    for node in facts.get_rows(report, "nodes"):
        if zone := facts.get_section(node, "clock").get("timezone"):
            nodes.setdefault(zone, []).append(str(node["name"]))
    zones = {wording.get_zone_name(): "The zone of this report"}
    zones.setdefault("UTC", "")
    for zone, names in nodes.items():
        zones[zone] = f"The zone of {facts.join_names(names)}" if len(nodes) > 1 else "The zone of the nodes"
    return zones


def describe_command_times(report: Report) -> str:
    """Return the remark for a command with a time, unless the steps have it already."""
    return "" if wording.format_other_zones(report) else NODE_TIME_REMARK.format(wording.get_zone_name())


def find_report_day(report: Report) -> str:
    """Return a moment of the only day that the logs cover; nothing if they cover several."""
    span = facts.get_section(report, "bundle").get("span") or [None]
    return (span[0] or "") if wording.find_single_date(report) else ""


def find_incident_day(account: Account) -> str:
    """Return a moment of the day on which the times without a date in the sentences about an incident are."""
    headline = account.writer.findings.get(account.row.get("headline"), {})
    return str(headline.get("at") or account.row.get("began") or "")


def format_local_beginning(account: Account) -> str:
    """Return when an incident began in the zone of its node; nothing if the report is in that zone."""
    began, local = account.row.get("began"), account.writer.findings.get(account.row.get("headline"), {}).get("local")
    if not (began and local and account.incident["title"].get("local_time")):
        return ""
    return f"{datetime.fromisoformat(began).astimezone(datetime.fromisoformat(local).tzinfo):%H:%M:%S}"


def list_quoted_times(report: Report) -> list[str]:
    """Return the times, with the words around them, in the log messages that texts repeat without quotation marks."""
    messages = [finding.get("quote") or "" for finding in facts.get_rows(report, "findings")]
    for lists in facts.get_rows(report, "leads"):
        leads = (lead for name in ("changed", "differs", "new") for lead in lists.get(name, ()))
        messages += (lead["text"] for lead in leads)
    snippets = (
        message[max(found.start() - CONTEXT, 0) : found.end() + CONTEXT]
        for message in map(wording.flatten_text, messages)
        for found in TIME_OR_DATE.finditer(message)
    )
    return [*dict.fromkeys(snippets)][:MAX_QUOTED_TIMES]


def format_local_time(finding: Row) -> str:
    """Format the time of a finding as the node's own clock had it, with its zone.

    Empty where nothing tells the zone, and where it is what the cluster's clock says in UTC.
    """
    iso = str(finding.get("local") or "")
    if len(iso) < 29 or (iso.endswith("+00:00") and iso[:23] == str(finding.get("at"))[:23]):
        return ""
    zone = "UTC" if iso.endswith("+00:00") else f"UTC{iso[-6:]}"
    date = f"{iso[:10]} " if iso[:10] != str(finding.get("at"))[:10] else ""
    return f"{date}{iso[11:23]} {zone}"
