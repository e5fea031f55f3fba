"""The environment of the daemons: `/etc/sysconfig/pacemaker`, `/etc/default/pacemaker`; also of sbd, corosync, cman.

    # Log to a file of its own
    export PCMK_logfile="/var/log/pacemaker.log"

gives `PCMK_logfile`.  The assignments are read and never run: `$(command)` stays as it stands.
"""

import re
import shlex

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import ConfigError, ConfigResult, Setting
from pcmklog.parsers.config._text import COPY, get_file_name, is_text, number_lines

FILE = "pacemaker.env"
PLACE = compile_lazily(r"(?:^|[/!])(?:sysconfig|default)/(?:pacemaker(?:_remote)?|sbd|corosync|cman)$")
NAME = compile_lazily(r"(?:sysconfig|default)[-_.](?:pacemaker|sbd|corosync|cman)(?:\.txt)?$|^pacemaker\.env$|^sbd$")
CONTENT = compile_lazily(rb"^[ \t]*#?[ \t]*(?:export[ \t]+)?(?:PCMK|SBD|COROSYNC|CMAN)_\w+=", re.MULTILINE)
ASSIGNMENT = compile_lazily(r"\s*(?:export\s+)?(?P<name>[A-Za-z_]\w*)=(?P<value>.*)$")


def wants(path: str, head: bytes) -> bool:
    """Return whether a file holds the environment variables of a cluster daemon.

    It does if it is below `sysconfig` or `default`, or has a similar name and such assignments.

    `crm report` keeps `/etc/sysconfig/sbd` as `sbd` beside the logs.
    """
    if not is_text(head) or COPY.search(get_file_name(path)):
        return False
    return PLACE.search(path) is not None or (
        NAME.search(get_file_name(path)) is not None and CONTENT.search(head) is not None
    )


def settings(data: bytes) -> ConfigResult:
    """Parse each variable assignment that is not commented out, removing its quotes."""
    found: list[Setting] = []
    errors: list[ConfigError] = []
    for number, line in number_lines(data):
        match = ASSIGNMENT.match(line)
        if match is None:
            continue
        try:
            words = shlex.split(match["value"], comments=True)
        except ValueError:
            text = "expected the closing quote in the same line, found the end of the line"
            errors.append(ConfigError(number, match.start("value") + 1, text))
        else:
            # What follows the first word would be a command of the shell.
            found.append(Setting(FILE, match["name"], words[0] if words else "", number))
    return ConfigResult(tuple(found), tuple(errors))
