"""Find the host of a log whose lines name none, in the text above them.

Common labels: {"host":"alpha","job":"systemd-journal"}          an export of Grafana's Explore
[root@alpha ~]# journalctl --no-hostname -u corosync             the prompt of a terminal
"""

from pcmklog.common.lazy_regex import compile_lazily

LABELS = compile_lazily(rb"(?im)^[^\w\n]{0,4}common labels:(.*)$")
HOST = rb"(?P<host>[A-Za-z0-9][\w.-]*)"
LABEL = compile_lazily(rb"(?i)(?<![\w.-])(?:_?host(?:_?name)?|nodename|node|instance)\"?[:=][ ]?\"?" + HOST)
PROMPT = compile_lazily(
    rb"(?m)^[ \t]*(?:\[?[\w.-]+@" + HOST + rb"[^\]#$\n]{0,80}\]?[ ]?[#$]|(?P<suse>[A-Za-z][\w.-]*):\S* ?#)"
    rb"[ \t]+(?P<command>[^\n]+)$"
)
OWN_LOG = compile_lazily(
    rb"(?:sudo )?(?:journalctl\b(?!.* (?:--file|--directory|--merge|-D|-m)\b)|(?!ssh ).*[ ]/var/log/)"
)


def find_host(head: bytes) -> bytes:
    """Return the name of the host; empty if nothing names it, or several are named."""
    found = {host["host"] for labels in LABELS.findall(head) if (host := LABEL.search(labels))}
    if not found:
        found = {
            prompt["host"] or prompt["suse"] for prompt in PROMPT.finditer(head) if OWN_LOG.match(prompt["command"])
        }
    return found.pop() if len(found) == 1 else b""
