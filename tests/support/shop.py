"""The syslogs of two nodes that run one group, `shop`, with the lines that a test adds."""

from pcmklog.pipeline import assemble_report, examine
from tests.support.consistency import list_contradictions
from tests.support.logs import bundle

CIB = """<cib epoch="1" num_updates="0" admin_epoch="0"><configuration><crm_config/>
<nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
<resources><group id="shop">
<primitive id="db" class="ocf" provider="heartbeat" type="mysql"/>
<primitive id="vip" class="ocf" provider="heartbeat" type="IPaddr2"/>
</group></resources><constraints/></configuration></cib>"""
RESULTS = {0: "OK", 1: "Error", 7: "Not running"}


def controller(at, node, text):
    return at, node, f"pacemaker-controld[65]:  notice: {text}"


def corosync(at, node, text):
    return at, node, f"corosync[40]:   {text}"


def result(at, node, task, rsc, rc=0):
    key = f"{rsc}_{task}_{20000 if task == 'monitor' else 0}"
    said = f"Result of {task} operation for {rsc} on {node}: {RESULTS[rc]}"
    return controller(at, node, f"{said} | graph action confirmed; call=7 key={key} rc={rc}")


def stop(at, node, rsc, seconds=1, rc=0):
    asked = f"Requesting local execution of stop operation for {rsc} on {node} | transition_key=1 op_key={rsc}_stop_0"
    return [controller(at, node, asked), result(at + seconds, node, "stop", rsc, rc)]


def startup(at, node):
    return [
        corosync(at, node, "[MAIN  ] Corosync Cluster Engine 3.1.7 starting up"),
        (at + 0.5, node, "pacemakerd[50]:  notice: Starting Pacemaker 2.1.5"),
    ]


def join(at, ring):
    formed = f"[TOTEM ] A new membership (1.{ring}) was formed. Members joined: 1"
    return [corosync(at, node, text) for node in ("n1", "n2") for text in (formed, "[QUORUM] Members[2]: 1 2")]


def boot(at):
    return [(at, "n1", "kernel: Linux version 6.1.0 (gcc) #1 SMP"), *startup(at + 3, "n1")]


def fence(at, seconds=1):
    return [
        controller(at, "n2", "Requesting fencing (reboot) of node n1"),
        controller(at + seconds, "n2", "Peer n1 was terminated (reboot) by n2 on behalf of pacemaker-controld.65: OK"),
    ]


def start_shop(at, node):
    return [result(at, node, "start", "db"), result(at + 2, node, "start", "vip")]


RUNNING = [
    *(line for node in ("n1", "n2") for line in startup(0, node)),
    *join(2, 5),
    *(controller(3, node, f"Node n{n} state is now member | nodeid={n} previous=unknown source=x")
      for node in ("n1", "n2") for n in (1, 2)),
    *start_shop(10, "n1"),
    result(13, "n1", "monitor", "db"),
]  # fmt: skip
LOST = [
    corosync(
        310,
        "n2",
        "[TOTEM ] A processor failed, forming new configuration: "
        "token timed out (10000ms), waiting 12000ms for consensus.",
    ),
    corosync(322, "n2", "[TOTEM ] A new membership (2.9) was formed. Members left: 1"),
    corosync(322, "n2", "[TOTEM ] Failed to receive the leave message. failed: 1"),
    corosync(322, "n2", "[QUORUM] Members[1]: 2"),
    *fence(322.5, 1.5),
]
FAILED = [
    result(100, "n1", "monitor", "db", 7),
    *stop(100.5, "n1", "vip"),
    *stop(102, "n1", "db"),
    *start_shop(108, "n1"),
]
QUIET = [(20 + second, "n2", f"CRON[{second}]: (root) CMD (true)") for second in range(60)]  # more than an excerpt has
END = (500, "n2", "CRON[9]: (root) CMD (true)")


def write_shop(folder, *lines, digits=3, nodes=("n1", "n2"), more=None, start=RUNNING):
    files = {"n2/cib.xml": CIB, **(more or {})}
    for at, node, text in sorted([*start, *lines, END], key=lambda line: line[0]):
        if node in nodes:
            stamp = f"2026-11-02T10:{int(at // 60):02d}:{at % 60:06.3f}"[: 20 + digits].rstrip(".")
            files[f"{node}/messages"] = files.get(f"{node}/messages", "") + f"{stamp}+00:00 {node} {text}\n"
    return bundle(folder, files)


def examine_shop(folder, *lines, digits=3, nodes=("n1", "n2"), more=None, start=RUNNING, **options):
    return examine([write_shop(folder, *lines, digits=digits, nodes=nodes, more=more, start=start)], **options)


def analyze_shop(folder, *lines, **options):
    report = assemble_report(examine_shop(folder, *lines, **options), None)
    assert not (found := list_contradictions(report)), found
    return report
