"""Read the states that changed something, and the jobs, from the log of Salt's minion at the level `info`.

    2026-11-22 07:12:41,180 [salt.state       :2331][INFO    ][812] Executing state file.managed for [/etc/x.conf]
    2026-11-22 07:12:41,190 [salt.state       :319 ][INFO    ][812] File changed:
    2026-11-22 07:12:41,200 [salt.state       :2498][INFO    ][812] Completed state [/etc/x.conf] at time 07:12:41.2
    salt-minion[800]: [INFO    ] User root Executing command cmd.run with jid 20261122061241180235
    salt-minion[800]: [INFO    ] Executing command 'reboot' in directory '/root'

A state without changes logs a sentence in place of them.  The log names no SLS, and no arguments of a job; of the
command of a job, release 3007 has only the first word.

Source: Salt 3007.1, salt/state.py (`format_log`), minion.py, modules/cmdmod.py and _logging/impl.py.
"""

from collections.abc import Iterable, Iterator
from dataclasses import replace

from pcmklog.common.lazy_regex import compile_lazily
from pcmklog.state.host.changes.change import HostChange
from pcmklog.state.host.changes.scripts import add_command
from pcmklog.state.host.logs.search import Hit

WORDS = (
    b"Executing state ",
    b"Completed state ",
    b"Executing command ",
    b"File changed:",
    b"following changes:",
    b"] {",
)
MESSAGE = compile_lazily(r"(?s)\[(?:INFO|ERROR) +\](?:\[\d+\])?(?:\[JID: \w+\])? (.*)")
STATE = compile_lazily(r"(?s)Executing state (\w+\.\w+) for \[(.*?)\]?$")
RESULT = compile_lazily(r"File changed:|Made the following changes:|\{u?['\"]")
JOB = compile_lazily(r"(?:User (\S+) )?Executing command (\w+\.\w+) with jid ")
COMMAND = compile_lazily(
    r"(?s)Executing command '?(.*?)'? (?:as user '[^']*' )?(?:in group '[^']*' )?in directory '(.*?)'"
)
CHANGING_FUNCTION = compile_lazily(
    r"\w+\.(?:start|stop|restart|reload|enable|disable|mask|unmask|install|remove|purge|upgrade|reboot|shutdown|halt"
    r"|poweroff|add|delete|append|replace|write|move|rename|copy|chmod|chown|u?mount|assign|persist|flush|set_\w+)"
)


def read_salt(hits: Iterable[Hit]) -> Iterator[HostChange]:
    """Yield the changes from records in the order of their files."""
    running: dict[tuple[int, str | None], HostChange] = {}  # the state or job whose result or command comes next
    for hit in hits:
        if not (logged := MESSAGE.search(hit.text)):
            continue
        key, message = (hit.proof.source, hit.node), logged[1]
        if begun := _parse_begin(hit, message):
            running[key] = begun
            if not begun.targets and CHANGING_FUNCTION.fullmatch(begun.action):
                yield running.pop(key)
        elif message.startswith("Completed state "):
            running.pop(key, None)
        elif key in running and (change := _complete(running[key], hit, message)):
            del running[key]
            yield change


def _parse_begin(hit: Hit, message: str) -> HostChange | None:
    """Return a state with its name as the target, or a job, which has none."""
    if state := STATE.match(message):
        return HostChange(ts=hit.ts, node=hit.node, tool="salt", action=state[1], targets=(state[2],), proof=hit.proof)
    if job := JOB.match(message):
        return HostChange(ts=hit.ts, node=hit.node, tool="salt", action=job[2], user=job[1], proof=hit.proof)
    return None


def _complete(begun: HostChange, hit: Hit, message: str) -> HostChange | None:
    """Return the change if a message is the result of a state, or the command of a job."""
    runs_command = begun.action.startswith("cmd.")
    if not begun.targets:
        command = COMMAND.match(message) if runs_command else None
        return add_command(replace(begun, proof=hit.proof), command[1], command[2]) if command else None
    if not RESULT.match(message):
        return None
    if runs_command:  # the result has all that it printed
        return add_command(replace(begun, targets=()), begun.targets[0])
    return replace(begun, detail=message.partition("\n")[0].removesuffix(":"))
