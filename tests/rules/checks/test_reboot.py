"""`check` finds what goes wrong at the next reboot, and passes what only looks like it."""

import re

import pytest

from pcmklog.analyze import check
from pcmklog.model import Line
from pcmklog.query.checks import render_text
from pcmklog.rules.checks.lucky_orders import find_race
from pcmklog.rules.checks.run import run_checks
from pcmklog.rules.checks.setup import MissedOrder, Setup
from pcmklog.state.host.boots.units import UnitChange
from tests.rules.checks.bundles import corosync, list_traps
from tests.rules.checks.cibs import cib, primitive
from tests.support import promotable
from tests.support.documents import cut_section, fold
from tests.support.logs import bundle, loaded
from tests.support.paths import ROOT

COROSYNC, PACEMAKER = "corosync.service - Corosync Cluster Engine", "pacemaker.service - Pacemaker High Availability"
STACK = (f"Starting {COROSYNC}...", f"Started {COROSYNC}.", f"Started {PACEMAKER}.")
BY_HAND = f"2026-03-01T10:30:02.000000+00:00 b systemd[1]: {STACK[1]}\n"  # just after the end of an empty boot
QUEUE = primitive("queue", "systemd:queued")
MOUNT = primitive("fs", "ocf:heartbeat:Filesystem", {"directory": "/srv/data/", "device": "/dev/sdb"})
ADDRESS = primitive("vip", "ocf:heartbeat:IPaddr2", {"ip": "192.0.2.9"})


def log(node, minute, *messages, day=1):
    """Return lines a second apart; those without a program are systemd's."""
    texts = (text if ": " in text else f"systemd[1]: {text}" for text in messages)
    return "".join(
        f"2026-03-{day:02}T10:{minute:02}:{second:02}.000000+00:00 {node} {text}\n" for second, text in enumerate(texts)
    )


def started(version="3.1.9"):
    return f"corosync[90]:   [MAIN  ] Corosync Cluster Engine {version} starting up"


def boot(node, *messages, day=1):
    first, last = "Started rsyslog.service - System Logging Service.", f"Startup finished in {len(messages) + 3}s."
    return log(node, 30, first, "Reached target basic.target - Basic System.", *messages, last, day=day)


def cluster(files, resources="", constraints="", properties=None, quorum=""):
    """Return the files of the nodes a and b, which both ran Corosync at first."""
    logs = {f"{node}/messages": log(node, 0, started()) + files.get(f"{node}/messages", "") for node in "ab"}
    configuration = {
        "a/cib.xml": cib(resources, constraints, properties),
        "a/corosync.conf": corosync("a b", "", quorum),
    }
    return configuration | files | logs


def judge(folder, name, files, findings=(), missed=()):
    """Return the status of a check and its texts."""
    result = next(one for one in run_checks(Setup(loaded(folder, files), findings, missed)) if one.name == name)
    status = "remark" if result.status == "passed" and result.remarks else result.status
    return status, " ".join(one.text for one in (*result.traps, *result.remarks)) or result.undecided


def units(enabled):
    names = ("corosync", "pacemaker", "sbd", "corosync-qdevice", "queued", "nginx")
    return "".join(f"{name}.service  {'en' if name in enabled.split() else 'dis'}abled  disabled\n" for name in names)


def listed(a, b):
    return {"a/systemctl_list-unit-files": units(a), "b/systemctl_list-unit-files": units(b)}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("files", "status", "said"),
    [
        (listed("corosync pacemaker sbd", "pacemaker"), "passed", ""),  # Pacemaker requires Corosync; sbd is not used
        (listed("", ""), "remark", "No node starts the cluster at boot"),
        (listed("pacemaker", ""), "failed", "pacemaker is not enabled on b, but pacemaker is enabled on a."),
        (listed("corosync", "corosync"), "failed", "corosync is enabled on a, but not pacemaker."),
        ({"a/systemctl_list-unit-files": units("pacemaker")}, "not checked", "a boot of b is"),
        ({"b/pcs_status": "  corosync: active/enabled\n  pacemaker: active/disabled\n"}, "failed", "on b, but not"),
        (
            {
                "a/chkconfig_--list": "pacemaker \t0:off\t1:off\t2:on\t3:on\t4:on\t5:on\t6:off\n",
                "b/systemctl_status": "   Loaded: loaded (/usr/lib/systemd/system/pacemaker.service; disabled; x)\n",
            },
            "failed",
            "pacemaker is not enabled on b",
        ),
        ({"a/messages": boot("a", *STACK), "b/messages": boot("b", *STACK)}, "passed", ""),
        ({"a/messages": boot("a", *STACK), "b/messages": boot("b")}, "failed", "10:30:02) did not start pacemaker"),
        ({"a/messages": boot("a", *STACK), "b/messages": boot("b", day=9)}, "remark", "did not start pacemaker"),
        ({"b/messages": boot("b", *STACK[:2])}, "failed", "started corosync, but not pacemaker."),
        (
            {"b/messages": boot("b", STACK[0], f"Failed to start {COROSYNC}.")},
            "not checked",
            "the log of a boot is not",
        ),
        ({"b/messages": boot("b") + BY_HAND}, "not checked", "a boot of a is"),
        (listed("pacemaker", "pacemaker") | {"b/messages": boot("b")}, "passed", ""),  # enabled since
    ],
)
def test_the_stack_is_enabled_alike(tmp_path, files, status, said):
    found, text = judge(tmp_path, "stack-enabled", cluster(files))
    assert (found, said in text) == (status, True), text


def test_sbd_and_the_quorum_device_are_asked_for_where_they_are_used(tmp_path):
    lists = listed("pacemaker sbd", "pacemaker corosync-qdevice")
    files = cluster(lists, properties={"have-watchdog": "true"}, quorum="device {\nmodel: net\n}")
    answer = check([bundle(tmp_path, files)])
    assert list_traps(answer)["stack-enabled"] == [
        "pacemaker is enabled on a, but not corosync-qdevice.",
        "The cluster uses sbd (have-watchdog), but sbd is not enabled on b.",
    ]
    text = render_text(answer, 100)
    assert re.findall(r"on (\w): systemctl enable (\S+)", fold(text)) == [("a", "corosync-qdevice"), ("b", "sbd")]
    assert "stack-enabled failed" in cut_section(text, "If a node reboots")


def test_a_step_for_two_nodes_has_its_command_for_each(tmp_path):
    text = render_text(check([bundle(tmp_path, cluster(listed("corosync", "corosync")))]), 100)
    assert text.count("systemctl enable pacemaker") == 2


EARLIER = log("b", 1, "pacemaker-controld[9]:  notice: Result of start operation for queue on b: ok")
AT_BOOT = boot("b", *STACK, "Started queued.service - Queue.")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("resources", "files", "status"),
    [
        (QUEUE, listed("", "queued"), "failed"),
        (QUEUE, listed("nginx", ""), "passed"),
        (QUEUE, {}, "not checked"),
        (QUEUE, {f"{node}/messages": boot(node).replace("basic", "other") for node in "ab"}, "not checked"),
        (f'<clone id="all">{QUEUE}</clone>', listed("queued", "queued"), "remark"),
        (primitive("web", "ocf:heartbeat:nginx"), listed("nginx", ""), "remark"),
        (primitive("queue", "systemd:queued", meta={"is-managed": "false"}), listed("queued", ""), "not applicable"),
        (QUEUE, {"b/messages": EARLIER + AT_BOOT}, "failed"),
        (QUEUE, {"b/messages": AT_BOOT}, "remark"),  # the resource may be younger than that boot
        (
            QUEUE,
            {"a/messages": boot("a"), "b/messages": AT_BOOT.replace("Queue", "Cluster Controlled q")},
            "passed",
        ),
    ],
)
def test_no_managed_service_is_started_at_boot(tmp_path, resources, files, status):
    assert judge(tmp_path, "services-disabled", cluster(files, resources))[0] == status


def test_the_summary_reads_no_boots(tmp_path):
    files = cluster({"b/messages": EARLIER + AT_BOOT}, QUEUE)
    results = {one.name: one.status for one in run_checks(Setup(loaded(tmp_path, files)))}
    assert results["stack-enabled"] == results["services-disabled"] == "not checked"
    assert not {"lucky-order", "upgrade-finished"} & set(results)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("links", "hosts", "status"),
    [
        ("a b", "127.0.1.1 b.example.com B\n192.0.2.2 b\n", "failed"),
        ("a b", "192.0.2.2 b\n::1 localhost b\n", "remark"),
        ("a b", "127.0.0.1 localhost\n192.0.2.2 b\n", "passed"),
        ("a-ring b-ring", "127.0.1.1 b\n", "passed"),
        ("192.0.2.1 192.0.2.2", "127.0.1.1 b\n", "not applicable"),
        ("a b", "", "not checked"),
    ],
)
def test_only_a_name_that_corosync_resolves_must_not_be_loopback(tmp_path, links, hosts, status):
    files = {"a/corosync.conf": corosync(links), "a/etc/hosts": "192.0.2.1 a\n", "b/etc/hosts": hosts}
    assert judge(tmp_path, "node-names", cluster(files))[0] == status


def colocate(resource, primary, score="INFINITY"):
    return f'<rsc_colocation id="{resource}-{primary}" rsc="{resource}" with-rsc="{primary}" score="{score}"/>'


def order(first, then):
    return f'<rsc_order id="{first}-then-{then}" first="{first}" then="{then}"/>'


@pytest.mark.slow
@pytest.mark.parametrize(
    ("parameters", "constraints", "status"),
    [
        ({"options": "-v --dir=/srv/data/db"}, colocate("app", "fs"), "failed"),
        ({"dir": "/srv/data"}, colocate("app", "vip") + colocate("vip", "fs") + order("vip", "app"), "failed"),
        ({"dir": "/srv/data"}, colocate("app", "fs") + order("fs", "vip") + order("vip", "app"), "passed"),
        ({"dir": "/srv/data"}, colocate("app", "fs", "-INFINITY"), "passed"),
        (
            {"dir": "/srv/data2", "from": "nas:/srv/data", "to": "192.0.2.99"},
            colocate("app", "fs"),
            "not applicable",
        ),
        ({"listen": "192.0.2.9:80"}, colocate("vip", "app"), "failed"),
        ({"listen": "192.0.2.9:80"}, colocate("vip", "app") + order("app", "vip"), "passed"),
        ({"ip": "192.0.2.9"}, colocate("app", "vip"), "remark"),
    ],
)
def test_a_colocation_with_what_a_resource_names_needs_an_order(tmp_path, parameters, constraints, status):
    files = {"cib.xml": cib(MOUNT + ADDRESS + primitive("app", params=parameters), constraints)}
    assert judge(tmp_path, "colocation-order", files)[0] == status


def test_the_order_that_is_advised_names_the_clone_and_a_group_needs_none(tmp_path):
    app, other = (primitive(name, params={"dir": "/srv/data"}) for name in ("app", "other"))
    resources = f'<clone id="all"><group id="g">{MOUNT}{other}</group></clone>{app}'
    answer = check([bundle(tmp_path, {"cib.xml": cib(resources, colocate("app", "all"))})])
    (trap,) = next(one for one in answer["clusters"][0]["checks"] if one["name"] == "colocation-order")["traps"]
    assert 'first="all" then="app"' in trap["advice"]


@pytest.mark.parametrize(
    ("named", "constraints", "advised"),
    [
        (
            "192.0.2.9",
            promotable.FOLLOWERS,
            'first-action="promote" then="vip" then-action="start" symmetrical="false"',
        ),
        ("192.0.2.9", promotable.FOLLOWERS, 'first-action="demote" then="vip" then-action="stop" symmetrical="false"'),
        (
            "/srv/data",
            promotable.colocate("db-clone", "fs", 'rsc-role="Promoted"'),
            'first="fs" first-action="start" then="db-clone" then-action="promote"',
        ),
    ],
    ids=["start of the address", "stop of the address", "promotion"],
)
def test_the_order_for_a_promotable_clone_is_about_its_promotion(tmp_path, named, constraints, advised):
    answer = check([bundle(tmp_path, {"cib.xml": promotable.make_cib(constraints, {"uses": named})})])
    result = next(result for result in answer["clusters"][0]["checks"] if result["name"] == "colocation-order")
    (trap,) = result["traps"] + result["remarks"]
    assert advised in trap["advice"]


def steps(**times):
    return [UnitChange(ts, "a", "x.service", "", action, Line(1, 1)) for action, ts in times.items()]


@pytest.mark.parametrize(
    ("own", "said"),
    [
        (steps(started=18, stopping=121), None),  # as with a drop-in
        (steps(started=18, stopping=111), "still running"),
        (steps(started=22, stopping=121), "2.0 s after"),
        (steps(started=18), "2.0 s before"),
        (steps(started=3), None),
    ],
)
def test_a_race_is_a_wrong_order_or_a_short_lead_that_no_shutdown_explains(own, said):
    race = find_race(own, steps(started=20, stopping=110, stopped=120), (0, 30), (100, 130))
    assert said in race.text if said else race is None


DROP_IN = {"b/etc/systemd/system/resource-agents-deps.target.d/q.conf": "[Unit]\nAfter=x.service queued.service\n"}
IN_FORCE = {"b/systemctl_show_service_--all": "Id=pacemaker.service\nAfter=queued.service\n"}
SOCKETS = {"b/ss_-lntp": 'tcp LISTEN 0 128 127.0.0.1:7000 0.0.0.0:* users:(("queued",pid=7,fd=3))\n'}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("parameters", "files", "status"),
    [
        ({"socket": "/run/queued/api.sock"}, {}, "remark"),
        ({"socket": "/run/queued/api.sock"}, DROP_IN, "passed"),
        ({"socket": "/run/queued/api.sock"}, IN_FORCE, "passed"),
        ({"url": "http://localhost:7000/"}, SOCKETS, "remark"),
        ({"host": "127.0.0.1", "port": "7000"}, SOCKETS, "remark"),
        ({"host": "192.0.2.7", "port": "7000"}, SOCKETS, "passed"),
    ],
)
def test_a_unit_that_a_resource_names_and_that_came_late_is_a_remark(tmp_path, parameters, files, status):
    files = cluster(files | {"b/messages": AT_BOOT}, primitive("app", params=parameters))
    assert judge(tmp_path, "lucky-order", files)[0] == status


@pytest.mark.slow
@pytest.mark.parametrize(("place", "status"), [(1, "remark"), (3, "passed")])
def test_a_mount_that_goes_before_pacemaker_has_ended_is_a_remark(tmp_path, place, status):
    messages = [
        "Stopped target multi-user.target - Multi-User System.",
        f"Stopping {PACEMAKER}...",
        f"Stopped {PACEMAKER}.",
    ]
    messages.insert(place, "Unmounting srv-data.mount - /srv/data...")
    logged = boot("b", "Mounted srv-data.mount - /srv/data.", *STACK) + log("b", 40, *messages)
    files = cluster({"b/messages": logged}, primitive("app", params={"spool": "/srv/data/queue"}))
    assert judge(tmp_path, "lucky-order", files)[0] == status


@pytest.mark.slow
@pytest.mark.parametrize(("place", "status"), [(0, "passed"), (1, "remark")])
def test_corosync_before_the_first_link_is_a_remark(tmp_path, place, status):
    messages = [started()]
    messages.insert(place, "kernel: igb 0000:01:00.0 eth0: NIC Link is Up 1000 Mbps Full Duplex")
    assert judge(tmp_path, "lucky-order", cluster({"b/messages": boot("b", *messages)}))[0] == status


MISSED = MissedOrder("boot", "b", 1_772_360_000, "queued.service", "app", (), is_proven=True)  # before `boot`
IN_ORDER = boot("b", "Started queued.service - Queue.", *STACK)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("missed", "files", "status", "said"),
    [
        (MISSED, {}, "failed", "the next reboot may fail in the same way"),
        (MISSED, {"b/messages": AT_BOOT}, "failed", "app needs queued.service"),
        (MISSED, {"b/messages": IN_ORDER}, "remark", "The last boot had the right order"),
        (MISSED._replace(is_proven=False), {}, "remark", "app may need"),
        (MISSED, DROP_IN | {"b/messages": AT_BOOT}, "passed", ""),
        (MISSED._replace(resource="Corosync"), DROP_IN, "failed", "Corosync needs"),  # which only Pacemaker waits for
        (MISSED._replace(resource="deleted"), {"b/messages": AT_BOOT}, "passed", ""),
    ],
)
def test_an_order_that_was_missed_fails_until_something_enforces_it(tmp_path, missed, files, status, said):
    found, text = judge(tmp_path, "lucky-order", cluster(files, primitive("app")), missed=[missed])
    assert (found, said in text) == (status, True), text


@pytest.mark.slow
@pytest.mark.parametrize(
    ("starts", "after", "status"), [(2, (), "remark"), (1, (), "passed"), (2, ("queued[7]: tick",), "passed")]
)
def test_a_program_that_logs_only_in_the_starts_of_a_resource_ties_it_to_its_unit(tmp_path, starts, after, status):
    unit = "api.service - Cluster Controlled api"
    start = (f"Starting {unit}...", "queued[7]: hello", f"Started {unit}.", *after)
    logged = AT_BOOT + "".join(log("b", 40 + number, *start) for number in range(starts))
    assert judge(tmp_path, "lucky-order", cluster({"b/messages": logged}, primitive("app", "systemd:api")))[0] == status


@pytest.mark.slow
@pytest.mark.parametrize(
    ("sample", "kind", "unit"),
    [
        ("before-named-mount", "remarks", "srv-spool.mount"),
        ("before-named-socket", "remarks", "redis-server.service"),
        ("before-late-database", "remarks", "mariadb.service"),
        ("unordered-mount", "traps", "srv-spool.mount"),
    ],
)
def test_the_drop_in_is_advised_before_the_next_reboot_of_a_real_cluster(sample, kind, unit):
    checks = check([ROOT / f"sample_logs/ordering/{sample}.tar.xz"])["clusters"][0]["checks"]
    (trap,) = next(one for one in checks if one["name"] == "lucky-order")[kind]
    assert f"After={unit}" in trap["advice"]


@pytest.mark.slow
def test_no_drop_in_is_advised_for_a_unit_that_starts_after_pacemaker(tmp_path):
    files = {"b/messages": AT_BOOT, "b/etc/systemd/system/queued.service": "[Unit]\nAfter=multi-user.target\n"}
    folder = bundle(tmp_path, cluster(files, primitive("app", params={"socket": "/run/queued/api.sock"})))
    (trap,) = next(row for row in check([folder])["clusters"][0]["checks"] if row["name"] == "lucky-order")["remarks"]
    assert "would close a cycle" in trap["advice"]
    assert "After=" not in trap["advice"]


def packages(pacemaker="2.1.7", corosync="3.1.9"):
    return f"pacemaker-{pacemaker}-1.el9.x86_64\ncorosync-{corosync}-1.el9.x86_64\n"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("files", "status", "said"),
    [
        ({"b/installed-rpms": packages()}, "passed", ""),
        ({}, "not checked", "a list of packages of b"),
        ({"b/installed-rpms": packages("2.0.5")}, "failed", "After a reboot b cannot rejoin"),
        ({"b/installed-rpms": packages(corosync="3.1.10")}, "failed", "3.1.10 installed, and last started 3.1.9."),
        ({"b/installed-rpms": packages(corosync="2.4.6")}, "failed", "After a reboot it cannot run together with a."),
    ],
)
def test_an_upgrade_that_is_half_done_fails(tmp_path, files, status, said):
    found, text = judge(tmp_path, "upgrade-finished", cluster({"a/installed-rpms": packages()} | files))
    assert (found, said in text) == (status, True), text


def test_different_releases_fail_two_checks_and_are_told_once(tmp_path):
    files = cluster({"a/installed-rpms": packages(), "b/installed-rpms": packages("2.0.5")})
    text = render_text(check([bundle(tmp_path, files)]), 200)
    assert "Failed: upgrade-finished, same-releases\n" in text
    assert fold(text).partition("Remark: known-bugs")[0].count("2.0.5 on b") == 1
