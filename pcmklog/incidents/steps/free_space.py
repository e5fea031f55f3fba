"""Warn against deleting the files of a database in a step that frees disk space."""

from pcmklog.incidents.catalogue import Remedy
from pcmklog.incidents.failures.subjects import describe_subject
from pcmklog.model import AdviceStep, Finding
from pcmklog.parsers.software.facts import find_software
from pcmklog.rules.advice.next_step import prefix_step
from pcmklog.state.placement.history import load_latest_cib
from pcmklog.store import Store

SHOW_FREE_SPACE = "show-free-space"


def protect_database_files(store: Store, step: AdviceStep, remedy: Remedy, failure: Finding) -> AdviceStep:
    """Return a step that frees space behind the warning of the database that failed, or else of each one in the CIB."""
    if SHOW_FREE_SPACE not in step.commands or step.effect == "reads":
        return step
    subject = describe_subject(store, failure)
    warning = subject.software.full_disk if subject else ""
    warning = warning or find_software(remedy.values.get("program", "")).full_disk or _join_configured_warnings(store)
    return prefix_step(warning, step) if warning else step


def _join_configured_warnings(store: Store) -> str:
    cib = load_latest_cib(store)
    warnings = (resource.software.full_disk for resource in cib.resources.values()) if cib else ()
    return " ".join(dict.fromkeys(filter(None, warnings)))
