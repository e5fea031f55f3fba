"""`ha.cf` and `haresources`, the configuration of Heartbeat.

    keepalive 2
    node alpha beta

gives `keepalive`, `node[0]` and `node[1]`.  Directives that may stand several times (ha.cf(5)) always have a number.
How a fencing device is reached holds passwords, and is left out.
"""

import re
from collections import Counter

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.model import ConfigResult, Setting
from pcmklog.parsers.config._text import COPY, get_file_name, is_text, number_lines

FILE = "ha.cf"
NAME = compile_lazily(r"(?:^|[-_.])(?:ha\.cf|haresources)(?:\.txt)?$", re.IGNORECASE)
DIRECTIVE = compile_lazily(
    rb"(?m)^[ \t]*(keepalive|deadtime|warntime|initdead|auto_failback|udpport|bcast|ucast|mcast|node)[ \t]+\S"
)
FEWEST = 4  # of these, where the name does not tell
REPEATED = frozenset({"node", "bcast", "mcast", "ucast", "ping", "ping_group", "respawn", "apiauth", "serial"})
EACH = frozenset({"node", "bcast", "ping"})  # several values on a line
SECRET = {"stonith_host": 2, "stonith": 1}  # words that may be shown


def wants(path: str, head: bytes) -> bool:
    """Return whether a file is a Heartbeat configuration, by its name or by directives typical of one."""
    if not is_text(head) or COPY.search(get_file_name(path)):
        return False
    if NAME.search(get_file_name(path)):
        return True
    return b"deadtime" in head and len(set(DIRECTIVE.findall(head))) >= FEWEST


def settings(data: bytes) -> ConfigResult:
    """Parse each directive of `ha.cf`, or the node and resources of each group in `haresources`."""
    found: list[Setting] = []
    counts: Counter[str] = Counter()
    groups = DIRECTIVE.search(data) is None
    for number, text in number_lines(data):
        words = text.partition("#")[0].split()
        if len(words) < 2:
            continue
        name, values = (f"group[{counts['group']}].{words[0]}", words[1:]) if groups else (words[0], words[1:])
        counts["group"] += groups
        values = values[: SECRET.get(name, len(values))]
        for value in values if name in EACH else [" ".join(values)]:
            path = f"{name}[{counts[name]}]" if name in REPEATED else name
            counts[name] += 1
            found.append(Setting(FILE, path, value, number))
    return ConfigResult(tuple(found))
