"""The lines of the shop and the pastes from which the tests of the first fault are made, and their readers."""

from pcmklog.report.text.full_text import render
from tests.support.documents import fold
from tests.support.shop import CIB, FAILED, controller, result, stop

QUIET = [(at, node, f"ntpd[30]: peer 10.0.0.{at % 200} polled") for at in range(5, 500, 9) for node in ("n1", "n2")]


def agent(at, node, text, rsc="db"):
    return at, node, f"mysql({rsc})[4{int(at)}]: {text}"


def configure(agent="shopd", **parameters):
    pairs = "".join(f'<nvpair id="db-{name}" name="{name}" value="{value}"/>' for name, value in parameters.items())
    own = f'provider="site" type="{agent}"><instance_attributes id="db-i">{pairs}</instance_attributes></primitive>'
    return CIB.replace('provider="heartbeat" type="mysql"/>', own)


def sudo(at, node, command):
    return at, node, f"sudo[77]:      ops : TTY=pts/0 ; PWD=/srv ; USER=root ; COMMAND=/usr/bin/{command}"


def start(at, node, *said, rc=1, rsc="db"):
    asked = f"Requesting local execution of start operation for {rsc} on {node} | transition_key=1 op_key={rsc}_start_0"
    lines = [(at + 1 + place / 10, node, text) for place, text in enumerate(said)]
    lines.append((at + 2.9, node, f"pacemaker-execd[62]:  notice: {rsc}_start_0[901] error output [ ---- ]"))
    return [controller(at, node, asked), *lines, result(at + 3, node, "start", rsc, rc)]


def fail_and_restart(monitor, *restart):
    """The monitor fails on n1 at second 100, and so does the start that follows."""
    before = [agent(99, "n1", monitor)] if monitor else []
    return [*before, *FAILED[:5], *start(108, "n1", *restart), *stop(112, "n1", "db")]


def move(*said):
    """The shop is stopped on n1, and db does not start on n2."""
    return [*stop(200, "n1", "vip"), *stop(202, "n1", "db"), *start(205, "n2", *said), *stop(209, "n2", "db")]


def run_job(name, *times):
    lines = []
    for at in times:
        lines += [
            (at, "n1", f"CRON[{at}0]: pam_unix(cron:session): session opened for user root(uid=0) by (uid=0)"),
            (at, "n1", f"CRON[{at}1]: (root) CMD ({name})"),
            (at + 15, "n1", f"CRON[{at}0]: pam_unix(cron:session): session closed for user root"),
        ]
    return lines


def fail_twice():
    return [*FAILED, *((at + 300, node, text) for at, node, text in FAILED)]


REFUSED = "ERROR: Access denied for user 'watch'@'localhost' (using password: YES)"
LOCKED = "mysqld[900]: [ERROR] lock file /var/lib/mysql/db.lock already exists"
GUARD = (
    "mysql(db)[901]: ERROR: My data may be inconsistent. You have to remove /var/lib/mysql/DB.lock file to force start."
)
EMPTY = "WARNING: DB_CALL stderr from command 'su - dba -c' is '', stderr from command 'dbstate' is ''"
MOUNTS = CIB.replace(
    'type="mysql"/>',
    'type="Filesystem"><instance_attributes id="p"><nvpair id="p1" name="directory" value="/srv/db"/>'
    '<nvpair id="p2" name="force_unmount" value="false"/></instance_attributes></primitive>',
)


def busy_stop(text):
    asked, failed = stop(202, "n1", "db", 3, rc=1)
    return [*stop(200, "n1", "vip"), asked, (203, "n1", f"Filesystem(db)[880]: ERROR: {text}"), failed]


def run_unit(at, node, unit, title):
    return [(at, node, f"systemd[1]: Starting {unit}.service - {title}..."),
            (at + 1, node, f"systemd[1]: Started {unit}.service - {title}.")]  # fmt: skip


def finish_boot(at, node):
    return at, node, "systemd[1]: Startup finished in 2.000s (kernel) + 18.000s (userspace) = 20.000s."


def reboot(node, at, *units):
    """A node goes down in order and boots; it starts these units, but not the others."""
    lines = [(at, node, "systemd[1]: Shutting down."), (at + 20, node, "kernel: Linux version 6.1.0 (gcc) #1 SMP")]
    for unit in ("ssh", *units):
        lines += run_unit(at + 25, node, unit, unit)
    return [*lines, finish_boot(at + 40, node)]


def plan_stop(at, reason):
    return [
        (at, "n2", f"pacemaker-schedulerd[64]:  notice: Actions: Stop       {rsc}     ( n1 )  {reason}".rstrip())
        for rsc in ("db", "vip")
    ] + [*stop(at + 1, "n1", "vip"), *stop(at + 3, "n1", "db")]


EARLIER_WORK = sudo(20, "n1", "pcs resource meta vip description=shop")


def hang(at):
    said = "Timed Out after 20s (Resource agent did not complete within 20s) | call=7 key=db_start_0 timeout=20000ms"
    ended = controller(at + 20, "n2", f"Result of start operation for db on n2: {said}")
    return [*stop(200, "n1", "vip"), *stop(202, "n1", "db"), start(at, "n2")[0], ended]


def show_status(*resources, failed=(), nodes="Online: [ n1 n2 ]", quorum="with quorum", dc="n1", warning=""):
    """The output of pcs status on the node `dc`."""
    actions = "".join(f"* {one}\n" for one in failed)
    return (
        f"[root@{dc} ~]# pcs status\nCluster name: shop\n{warning}Stack: corosync\n"
        f"Current DC: {dc} (version 2.0.5) - partition {quorum}\nLast updated: Mon Nov  2 10:05:00 2026\n\n{nodes}\n\n"
        "Full list of resources:\n\n"
        + "".join(f" {one}\n" for one in resources)
        + (f"\nFailed Resource Actions:\n{actions}" if failed else "")
    )


def fail_action(key, result, reason="", status="complete"):
    when = "last-rc-change='Mon Nov  2 10:03:00 2026', queued=0ms, exec=20001ms"
    return f"{key} on n1 {result}: call=9, status={status}, exitreason='{reason}',\n    {when}"


def first(report):
    return report["postmortem"]["incidents"][0]


def read(report, part):
    entries = [one for one in first(report)[part] if part != "cause" or one["grade"] == "cause"]
    return " ".join(f"{one['text']} {one['quote']}" for one in entries)


def read_screen(report):
    return fold(render(report, width=300))
