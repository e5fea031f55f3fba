"""People copy the one line that names a fault: line entries say which lines do, and each is told alone."""

import re
import string
from functools import cache

import pytest

from pcmklog.analyze import analyze, load_rules
from pcmklog.ingest.catalog import HOLE
from pcmklog.model import Event
from pcmklog.rules.engine.patterns import load_named_contexts
from pcmklog.rules.engine.tables import packaged_tables
from pcmklog.rules.known.matching import NoSetup, Record, is_harmless, match_problems
from tests.support.catalog import CATALOG
from tests.support.reports import analyze_briefly

AT_ONCE = 50  # lines in a log that still counts as an excerpt
GIVEN = {"node", "time", "text", "by", "about", "level"}
SAID = {  # where the samples of the messages do not say what makes a fault of them: who wrote it, and what
    "Corosync Cluster Engine exiting with status 12 at main.c:180.": "corosync",
    "Corosync Cluster Engine exiting with status 15 at main.c:180.": "corosync",
    "Couldn't create ringid file '/var/lib/corosync/ringid_10.0.0.1'": "corosync",
    "fence node2 dev 0.0 agent none result: error no method": "fenced",
    "Failed to init device /dev/sdb1": "sbd",
    "/dev/sdb1 health check: UNHEALTHY": "sbd",
    "Preventing vip from re-starting on node1: operation stop failed 'unknown error' (1)": "pengine",
    "Preventing vip from re-starting on node1: operation monitor failed 'not configured' (6)": "pengine",
    "Can't init NSS": "corosync-qdevice",
    "ffsplit: Received empty config node list for client ::ffff:10.20.0.11:40110": "corosync-qnetd",
    "monitor process (PID 92) timed out (try 1).  Killing with signal SIGTERM (15).": "lrmd",
    "Late heartbeat: Node node2: interval 15000 ms": "heartbeat",
    "corosync.service: Main process exited, code=dumped, status=11/SEGV": "systemd",
    'Client "cib" respawning too fast': "heartbeat",
    "drbd r0 node2: conn( Connected -> Disconnecting )": "kernel",
    "sending signal KILL to: root 3035 1 0 Mar07 ? 00:00:02 /usr/sbin/pacemakerd -f": "Filesystem(fs)",
    "vip_monitor_0@node1 output [ ocf-exit-reason:[findif] failed ]": "pacemaker-controld",
    "Integration Timer (I_INTEGRATED) just popped in state S_INTEGRATION! (180000ms)": "crmd",
    "Election Timeout (I_ELECTION_DC) just popped in state S_ELECTION! (120000ms)": "crmd",
    "* Fence (reboot) node2 'vip:1 failed there'": "pengine",
    "A new membership (10.0.0.1:1780) was formed. Members joined: 184549642 left: 184549642": "corosync",
    "Transition failed: terminated": "crmd",
    "fence_ipmilan_monitor_1of2[481] error output [ KeyError: '--ip' ]": "pacemaker-fenced",
    (
        "Transition 26 (Complete=5, Pending=0, Fired=0, Skipped=0, Incomplete=53, "
        "Source=/var/lib/pacemaker/pengine/pe-input-1710.bz2): Terminated"
    ): "crmd",
    "Triggered assert at xml.c:594 : data != NULL": "cib",
    "Triggered fatal assertion at xml.c:594 : data != NULL": "pacemaker-based",
    "Forked child 2143 to record non-fatal assert at logging.c:73 : Source ID 37 was not found": "crmd",
    "db_monitor_10000:2143:stderr [ ERROR: the database does not answer ]": "lrmd",
    "Action 7 (db_monitor_0) on node2 failed (target: 7 vs. rc: 5): Error": "crmd",
}
SAID |= {
    "web_monitor_9000:9:stderr [ ocf-exit-reason:the engine is gone ]": "lrmd",
    "Diff 0.9.1 -> 0.9.2 not applied to 0.9.1: Failed application of an update diff": "cib",
    "Could not commit transaction for client crmd: Update does not conform to the configured schema": "cib",
    "node 192.0.2.1: is dead": "heartbeat",
    "cpg_join failed: 14": "pmxcfs",
    "reset successfully delivered to node2": "sbd",
    "Sending message to local.cib failed: ipc delivery failed (rc=-2)": "pcmk",
    "Processing failed op vip_last_failure_0 on node2: not running (7)": "pengine",
    "Sending flush op to all hosts for: fail-count-vip (INFINITY)": "attrd",
    "Recovering failed service service:web": "rgmanager",
    "* Stop vip ( node1 )   due to no quorum": "pengine",
    "LogActions: Start vip (node1 - blocked)": "pengine",
    "Link Status update: Link node2/eth1 now has status dead": "ipfail",
    "node 'pve3': state changed from 'online' => 'unknown'": "pve-ha-crm",
    "Failed to start Cluster Controlled nginx.": "systemd",
    "Failed to create file '/etc/corosync/corosync.conf.new.tmp': Permission denied": "pmxcfs",
    "cpg_send_message failed: CS_ERR_TRY_AGAIN": "pmxcfs",
    "got unexpected error - Transport endpoint is not connected": "pve-ha-crm",
    "no fence commands for node 'pve3'": "pve-ha-crm",
    "could not read service config: No such file or directory": "pve-ha-crm",
    "service 'vm:104': state changed from 'fence' to 'error'": "pve-ha-crm",
    "Failed to start corosync-qdevice.service - Corosync Qdevice daemon.": "systemd",
    "corosync-qdevice.service: Failed with result 'exit-code'.": "systemd",
    "Failed to start Shared-storage based fencing daemon.": "systemd",
    "Failed to start Proxmox VE watchdog multiplexer.": "systemd",
    "sbd.service: Failed with result 'exit-code'.": "systemd",
    "pacemaker.service: State 'stop-sigterm' timed out. Killing.": "systemd",
    "Failed to start PVE Local HA Resource Manager Daemon.": "systemd",
    "pve-cluster.service: Main process exited, code=killed, status=9/KILL": "systemd",
}
UNKNOWN = {  # errors in wordings that no message has
    "User hacluster not found for subdaemon pacemaker-based": "pacemakerd",
    "Could not connect to System DBus: Did not receive a reply.": "lrmd",
    "Cannot frob the authentication file": "pacemaker-controld",
    "Remote lrmd server disconnected while waiting for reply with id 3": "crmd",
    "Could not compress message into less than the configured ipc limit. Set PCMK_ipc_buffer to a higher value": "cib",
    "/var/lib/frob must be owned by root": "pacemaker-based",
    "Cannot fork": "crmd",
    "Cannot write to series file: No space left on device": "pacemaker-schedulerd",
    "Exiting due to frobbing": "crmd",
    "corosync cfg init error 2": "pacemakerd",
    "lost a lot of packets!": "heartbeat",
    "Both comm processes for channel 0 have died": "heartbeat",
    "Illegal directive [deadtim] in /etc/ha.d/ha.cf": "heartbeat",
    "Rebooting system because of a fatal error": "pacemakerd",
    "Fencer failure resulted in un-runnable actions": "pacemaker-controld",
    "Operation vip_stop_0: Timed Out": "crmd",
    "cannot open /var/lib/booth: Permission": "boothd",
    "before-acquire-handler for ticket T-db failed, grant denied": "boothd",
    "The frobbed copy does not validate": "cib",
    "The frobbed copy is corrupt": "cib",
    "Cannot route message to unknown node node3": "pacemaker-controld",
    "Couldn't rename /var/lib/pacemaker/cib/cib.xml as /var/lib/pacemaker/cib/cib-1.raw": "cib",
    "Send queue to 2143 (size=500) full": "stonith-ng",
    "failed to bind UDP socket to [192.0.2.17]:9929: Address already in use": "boothd",
    "Constraint web-with-vip: no resource found for name 'web'": "pengine",
    "Watchdog write failure: /dev/watchdog!": "sbd",
    "quorum.device.net.port must be in range 0-65535": "corosync-qdevice",
    "A service action must have a valid standard": "lrmd",
    "fence-node2:2143 [ Failed: Unable to obtain correct plug status or plug is not available ]": "stonith-ng",
    "get_schema: Triggered assert in the schema code": "crmd",
    "couldn't create circular mmap on /dev/shm/qb-cfg-event-1-2-3-data": "cib",
    "Failed to create cib servers: exiting and inhibiting respawn.": "attrd",
    "Failed to send remote msg, rc = -32": "crmd",
    "Refusing to use PSK credentials file /etc/pacemaker/psk because it is not owned by root": "pacemaker-based",
    "HA Signon failed": "attrd",
    "The CIB manager disconnected": "pacemaker-attrd",
    "Rejecting join-3 request from inactive node node2": "pacemaker-controld",
    "Transformation upgrade-2.10.xsl did not produce a valid configuration": "pacemaker-based",
    "Could not terminate node 2/node2: No cluster connection": "dlm_controld",
    "Could not add resource vip to LRM node1": "crmd",
    "Could not retrieve the Cluster Information Base: Timer expired": "crmd",
    "v2 patchset error, patch failed to apply: Application of an update diff failed": "cib",
    "XML Error: Entity: line 1: parser error : Document is empty": "crmd",
    "Could not read from /proc/loadavg": "crmd",
    "Is a cable unplugged on eth1?": "heartbeat",
    "NV failure (string2msg_ll): 512": "heartbeat",
    "Cannot rexmit pkt 31 for node2: seqno too low": "heartbeat",
    "Can't move Corosync to root cgroup": "corosync",
    "Unable to allocate memory for knet onwire buffers": "corosync",
    "Unable to find security slot": "corosync",
    "Couldn't join group.": "corosync",
}
UNKNOWN |= {  # from programs that write no level
    "mpatha: failed to frob the map": "multipathd",
    "S lvm_vg0 frob failed": "lvmlockd",
    "dlm: vg0: frobbing failed": "kernel",
    "drbd r0: frobbing failed": "kernel",
    "error during cfs-locked 'file-ha' operation: no quorum!": "pvescheduler",
    "ipcc_send_rec[1] failed: Connection refused": "pvestatd",
    "frobbing failed": "pmxcfs",
    "frobbing failed: lock request timeout": "pvedaemon",
    "storage 'images' is not online": "pvestatd",
    "Resource vip cannot run anywhere": "pengine",
    "'umount /srv' failed, error=1": "rgmanager",
    "Link for eth1: Not detected": "rgmanager",
    "node [elm] failed authentication": "heartbeat",
    "frobbing of guest 100 failed": "pvedaemon",
    "frobbing failed: there is no quorum": "pvestatd",
    "No group named frobbers": "crmd",
}
WARNED = {
    "no reply after 20 attempts, giving up": "frob(db)",
    "pingd is less than failure_score(1)": "ping(gw)",
    "Couldn't stop RAID for /dev/md0 (rc=1)": "Raid1(md)",
    "Couldn't unmount /srv; trying cleanup with TERM": "Filesystem(srv)",
}
UNKNOWN_WARNINGS = {"logd is enabled but logfile is still configured in ha.cf": "heartbeat"}
ENTRIES = sorted((entry for table in packaged_tables().values() for entry in table.lines), key=lambda one: one.priority)
FAULTS = {f"{entry.priority}-{entry.code}": entry for entry in ENTRIES}


@cache
def line_of():
    """What the daemons say, with who says it, by entry; a line belongs to the first entry that it fits."""
    samples = ((text, daemon, CATALOG.find(text, daemon)[0].kind) for text, daemon in SAID.items())
    unknown = ((text, daemon, "log.unexplained") for text, daemon in UNKNOWN.items())
    others = (
        (message.sample or message.text, next(iter(message.emitter), "crmd"), message.kind)
        for message in CATALOG.templates
        if message.sample or not HOLE.search(message.text)
    )
    found = {}
    warned = ((text, daemon, "agent.complained") for text, daemon in WARNED.items())
    hinted = ((text, daemon, "log.unexplained") for text, daemon in UNKNOWN_WARNINGS.items())
    for text, daemon, kind in (*samples, *others, *unknown, *warned, *hinted):
        level = "warning" if kind == "agent.complained" or text in UNKNOWN_WARNINGS else ""
        event = Event(0, None, None, None, daemon, "", None, kind, level, text, {}, 0, 0)
        name = next((name for name, one in FAULTS.items() if one.match(event) is not None), None)
        level = "WARNING: " if level else "error: " if kind == "log.unexplained" else ""
        known = match_problems([Record(text, 0, daemon)], NoSetup())
        if name and not (is_harmless(known) or (known and FAULTS[name].only_quotes)):  # the problem says more
            found.setdefault(name, (daemon, text if daemon == "kernel" else f"{level}{text}"))
    return found


@pytest.fixture(scope="module")
def told(tmp_path_factory):
    """The codes that a line of each entry is evidence of, each on a node of its own and long after the one before."""
    found = {name: set() for name in FAULTS}
    for undated in (False, True):
        lines = [(name, *line_of()[name]) for name, fault in FAULTS.items() if (fault.scope == "undated") is undated]
        for first in range(0, len(lines), AT_ONCE):
            some = dict(enumerate(lines[first : first + AT_ONCE]))
            folder = tmp_path_factory.mktemp("logs")
            for at, (_, daemon, text) in some.items():
                when = "" if undated else f"Nov {2 + at // 24:2} {at % 24:02}:00:05 node{at} "
                (folder / f"node{at}").mkdir()
                (folder / f"node{at}" / "messages").write_text(f"{when}{daemon}[31]: {text}\n")
            for finding in analyze([folder], jobs=1, page=False, stories=False)["findings"]:
                for proof in finding["evidence"]:
                    found[some[int(proof["file"].split("/")[-2].removeprefix("node"))][0]].add(finding["code"])
    return found


@pytest.mark.slow
@pytest.mark.parametrize("name", FAULTS)
def test_each_entry_is_reached_by_a_line_that_it_matches(name, told):
    """The entry picks its own line: this proves that nothing hides it, not that the line means its fault."""
    assert FAULTS[name].code in told[name]


def test_the_table_names_what_messages_and_rules_have():
    codes = {rule.code for rule in load_rules()}
    holes = {kind: set() for kind in CATALOG.kinds}
    for message in CATALOG.templates:
        holes[message.kind].update(hole[1] for hole in HOLE.finditer(f"{message.text} {message.detail}"))
    for fault in FAULTS.values():
        assert fault.pattern.kinds <= {*CATALOG.kinds, "log.unexplained", "agent.complained"}
        assert fault.code in codes
        known = GIVEN.union(
            re.compile(fault.pattern.text).groupindex, *(holes.get(kind, ()) for kind in fault.pattern.kinds)
        )
        named = {name for _, name, _, _ in string.Formatter().parse(fault.title) if name}
        assert named <= known
        assert not fault.node_field or fault.node_field in known
    contexts = (
        *load_named_contexts().values(),
        *(one for entry in ENTRIES for one in entry.ignore_near + entry.info_near),
    )
    assert {kind for context in contexts for kind in context.lines} <= CATALOG.kinds


@pytest.mark.slow
@pytest.mark.parametrize("when", ["Nov 22 10:00:05 ", ""])
def test_daemons_that_miss_each_other_while_their_node_starts_or_stops_are_no_fault(when, tmp_path):
    log = tmp_path / "messages"
    log.write_text(f"""\
{when}node1 pacemakerd[31]:   notice: Shutting down Pacemaker
{when}node1 crmd[37]:    error: Connection to the CIB terminated
{when}node1 crmd[37]:  warning: Lost connection to the scheduler
""")
    assert analyze_briefly([log])["findings"] == []


def test_what_a_rule_told_is_not_told_again(tmp_path):
    log = tmp_path / "messages"
    log.write_text("""\
Nov 22 10:00:05 node1 pacemakerd[31]:    error: pacemaker-based[33] terminated with signal 9 (Killed)
Nov 22 10:00:05 node1 pacemaker-controld[37]:    error: Lost connection to the CIB manager
""")
    assert [finding["code"] for finding in analyze_briefly([log])["findings"]] == ["FRK203"]


def found(tmp_path, text):
    """Code, severity and title of what a few copied lines show."""
    log = tmp_path / "copied.txt"
    log.write_text(text)
    return [(one["code"], one["severity"], one["title"]) for one in analyze_briefly([log], jobs=1)["findings"]]


LOST = "node1 corosync[31]:   [TOTEM ] Retransmit List:"


@pytest.mark.slow
def test_single_retransmits_are_harmless_and_several_in_quick_succession_are_not(tmp_path):
    single = found(tmp_path, f"Nov 22 06:30:28 {LOST} 7c9a\nNov 22 07:32:07 {LOST} 7e6d\n")
    assert [(code, severity) for code, severity, _ in single] == [("MEM406", "info")]
    several = found(tmp_path, "".join(f"Nov 22 06:30:{second} {LOST} 7c9{second}\n" for second in range(20, 24)))
    assert [(code, severity) for code, severity, _ in several] == [("MEM406", "warning")]


UNSERVED = "Nov 22 11:18:47 pve5 pmxcfs[1569]: [quorum] crit: quorum_initialize failed: CS_ERR_LIBRARY\n"


@pytest.mark.slow
def test_a_boot_explains_that_pmxcfs_finds_no_corosync(tmp_path):
    assert [code for code, *_ in found(tmp_path, UNSERVED)] == ["ORD103"]
    before = "Nov 22 11:17:05 pve5 pmxcfs[1438]: [quorum] crit: quorum_dispatch failed: CS_ERR_LIBRARY\n"
    boot = "-- Boot 5c47a8c12d7741e79d855f60e16c17d9 --\n"
    assert found(tmp_path, before + boot + UNSERVED) == []


@pytest.mark.slow
def test_the_trace_of_the_oom_killer_is_no_crash(tmp_path):
    trace = "Nov 22 13:35:56 pve1 kernel: {}\n".format
    oom = trace("CPU 1/KVM invoked oom-killer: gfp_mask=0x140dca(GFP_HIGHUSER_MOVABLE), order=0, oom_score_adj=0")
    assert [code for code, *_ in found(tmp_path, oom + trace("Call Trace:") + trace(" <TASK>"))] == ["SYS951"]
    ((code, _, title),) = found(tmp_path, trace("Call Trace:") + trace("---[ end trace 0000000000000000 ]---"))
    assert code == "SYS960"
    assert "twice" not in title


def test_a_title_names_no_witness_that_the_log_does_not_name(tmp_path):
    ((*_, title),) = found(tmp_path, "Nov 22 22:37:57 pengine[1827]: warning: Scheduling Node node5 for STONITH\n")
    assert title == "node5 was due to be fenced at 22:37:57."


@pytest.mark.slow
def test_the_advice_names_the_node_of_the_line(tmp_path):
    log = tmp_path / "copied.txt"
    stopped = (
        "error: determine_op_status: No further recovery can be attempted for db:1: stop action failed with 'ko' (2)"
    )
    log.write_text(f"""{stopped}
error: unpack_rsc_op: Preventing db-clone from re-starting on node7: operation stop failed 'ko' (2)
""")
    (finding,) = analyze_briefly([log], jobs=1)["findings"]
    assert finding["node"] == "node7"
    assert "on node7" in finding["advice"]
    log.write_text(f"{stopped}\n")
    (finding,) = analyze_briefly([log], jobs=1)["findings"]
    assert "localhost" not in finding["advice"]


@pytest.mark.slow
def test_a_peer_that_was_being_stopped_is_not_lost(tmp_path):
    log = tmp_path / "messages"
    lost = "Nov 22 10:00:07 node1 corosync[31]: [pcmk  ] info: pcmk_peer_update: lost: node2 33\n"
    log.write_text(lost)
    assert [finding["code"] for finding in analyze_briefly([log])["findings"]] == ["MEM407"]
    log.write_text(f"Nov 22 10:00:05 node2 pacemakerd[31]:   notice: Shutting down Pacemaker\n{lost}")
    assert analyze_briefly([log])["findings"] == []


def test_what_a_daemon_only_remarks_is_no_fault(tmp_path):
    log = tmp_path / "messages"
    log.write_text("""\
Nov 22 10:00:05 node1 sbd[31]:  warning: main: Pacemaker integration is enabled: SBD_PACEMAKER=yes is overridden
Nov 22 10:00:05 node1 sbd[31]:  warning: Can't open cgroups tasks file for writing
Nov 22 10:00:05 node1 corosync[32]:   [MAIN  ] Please migrate config file to nodelist.
Nov 22 10:00:05 node1 pacemaker-fenced[33]:  warning: Agent 'fence_a' does not advertise support for 'reboot', \
performing 'off' action instead
Nov 22 10:00:05 node1 pacemaker-schedulerd[34]:  warning: Support for x is deprecated and will be removed in a future \
release
""")
    assert analyze_briefly([log])["findings"] == []
