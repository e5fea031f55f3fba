"""Where the configuration of a service lies, and how to search and test it."""

import posixpath
from typing import TYPE_CHECKING, NamedTuple

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.incidents.failures.footprints import fill_paths
from pcmklog.incidents.failures.reasons import SPEAKER, list_named_things
from pcmklog.state.history.change import is_within
from pcmklog.state.host.commands.runtime_changes import names_value
from pcmklog.state.host.peers.peer_files import read_etc_files
from pcmklog.store import Store

if TYPE_CHECKING:
    from pcmklog.parsers.cib.model import Resource
    from pcmklog.parsers.software.facts import Software

CONFIGURATION_FILE = compile_lazily(r"(?i)(?:\w+_)?conf(?:ig)?(?:_?file)?")
LOG_FILE = compile_lazily(r"(?i)(?:\w+_|err)?log(?:_?file)?")
ANYWHERE = "/etc"
SOUGHT = ("host", "address", "path", "word", "port")  # the most telling first
LOCAL = ("127.0.0.1", "::1", "0.0.0.0", "::", "localhost", "emerg", "alert", "crit", "error", "warn")  # noqa: S104
"""What many lines name without being about it."""
UNIT_RESULTS = ("failed", "signal", "exit-code", "core-dump", "timeout", "dependency", "resources", "start-limit-hit")
"""The states and results that systemd puts in quotation marks; no configuration contains them."""
AGENTS = ("/usr/lib/ocf/", "/etc/init.d/")  # a shell begins its errors with the path of the script
MIN_NAME_CHARS = 5


class Configuration(NamedTuple):
    """The `files` and folders of a service, with blanks between them, and the command that tests them."""

    files: str
    test: str = ""


def has_configuration(resource: Resource) -> bool:
    """Return whether a resource is a service, which has files besides its parameters."""
    return not (resource.is_fence_device or resource.software.is_infrastructure)


def locate_configuration(resource: Resource) -> Configuration:
    """Return where a service is configured, by its parameters and its file; else all of /etc."""
    usual = [*fill_paths(resource, resource.software.configuration)]
    values = {name: resource.parameters.text(name) for name in resource.parameters}
    given = [value for name, value in values.items() if CONFIGURATION_FILE.fullmatch(name) and value.startswith("/")]
    unusual = [path for path in given if not any(is_within(path, folder) for folder in usual)]
    return Configuration(" ".join([*unusual, *usual]) or ANYWHERE, "" if unusual else resource.software.test)


def list_service_logs(software: Software, resource: Resource | None) -> list[str]:
    """Return where a service logs: as a parameter says, and else where it usually does."""
    if resource is None:
        return [path for path in software.logs if "{" not in path]
    given = (resource.parameters.text(name) for name in resource.parameters if LOG_FILE.fullmatch(name))
    own = [path for path in given if path.startswith("/") and not path.startswith("/dev/")]
    return own or [path for path in dict.fromkeys(fill_paths(resource, software.logs)) if not path.startswith("/dev/")]


def select_search_word(message: str) -> str:
    """Return what to look for in the configuration; of a path its last part, as the rest is often set apart.

    >>> select_search_word("[client 127.0.0.1:33459] denied: /var/www/status")
    'status'
    >>> select_search_word("/usr/lib/ocf/resource.d/site/shopd: 16: kill: No such process")
    ''
    >>> select_search_word("shopd.service: Failed with result 'signal'.")
    ''
    >>> "mariadbd" in select_search_word("/usr/sbin/mariadbd: unknown variable 'innodb_log=64M'")
    False
    """
    things = (one for one in list_named_things(SPEAKER.sub(" ", message)) if one.kind in SOUGHT)
    things = (one for one in things if one.value not in (*LOCAL, *UNIT_RESULTS) and not one.value.startswith(AGENTS))
    if (best := min(things, key=lambda one: SOUGHT.index(one.kind), default=None)) is None:
        return ""
    name = posixpath.basename(best.value)
    return name if len(name) >= MIN_NAME_CHARS else best.value


def locate_setting(store: Store, resource: Resource, node: str | None, message: str) -> dict[str, str]:
    """Return `word`, `file` and line `number`, if just one line of the bundled files has what an error names."""
    places = locate_configuration(resource).files.split()
    files = read_etc_files(store, node, lambda path: any(is_within(path, one) for one in places if one != ANYWHERE))
    for word in (one.value for one in list_named_things(message) if one.kind in SOUGHT and one.value not in LOCAL):
        hits = [(path, line) for path, lines in files.items() for line in lines if names_value(line.text, word)]
        if len(hits) == 1 and word not in files:
            return {"word": word, "file": hits[0][0], "number": str(hits[0][1].proof.line)}
    return {}
