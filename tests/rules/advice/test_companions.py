"""A start of the cluster includes the services that stop with Corosync and that Corosync does not start."""

import pytest

from pcmklog.pipeline import examine
from pcmklog.rules.advice.environment import detect_environment
from pcmklog.rules.advice.render import render_advice

STARTED = "Nov 22 07:00:00 n1 corosync[60]:   [MAIN  ] Corosync Cluster Engine 3.1.7 starting up\n"
STARTED += "Nov 22 07:00:02 n1 pacemakerd[70]:   notice: Starting Pacemaker 2.1.5\n"
CONF = "totem {{\n  version: 2\n}}\nquorum {{\n  provider: corosync_votequorum\n{}}}\n"
PLAIN, DEVICE = CONF.format(""), CONF.format("  device {\n    model: net\n  }\n")


def advise(tmp_path, log, conf=None):
    (tmp_path / "messages").write_text(log)
    if conf:
        (tmp_path / "corosync.conf").write_text(conf)
    environment = detect_environment(examine([tmp_path], select=["LOG"]).store)
    steps = ("@start-cluster", "@start-all-nodes", "@restart-cluster", "@enable-cluster")
    return [render_advice(f"1. Do it:\n   {step}", environment, {"node": "n1"}.get) for step in steps]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("line", "conf", "units"),
    [
        ("", DEVICE, "corosync corosync-qdevice pacemaker"),
        ("systemd[1]: Starting Corosync Qdevice daemon...", None, "corosync corosync-qdevice pacemaker"),
        ("systemd[1]: Starting dlm.service - dlm control daemon...", DEVICE, "corosync corosync-qdevice dlm pacemaker"),
        ("systemd[1]: Starting dlm.service - Cluster Controlled dlm...", PLAIN, "corosync pacemaker"),
        ("systemd[1]: Starting Corosync Qdevice daemon...", PLAIN, "corosync pacemaker"),
    ],
    ids=["configured", "logged", "and DLM", "DLM as a resource", "no longer configured"],
)
def test_systemd_is_given_all_units(tmp_path, line, conf, units):
    log = STARTED + (f"Nov 22 07:00:03 n1 {line}\n" if line else "")
    for advice in advise(tmp_path, log, conf):
        assert advice.endswith((f"start {units}`", f"enable {units}`"))


def test_where_the_bundle_does_not_tell_the_quorum_device_is_mentioned(tmp_path):
    advice = advise(tmp_path, STARTED)[0]
    assert "`systemctl start corosync pacemaker`" in advice
    assert "corosync-qdevice" in advice


def test_with_cman_clustered_lvm_comes_before_pacemaker(tmp_path):
    log = (
        "Nov 22 07:00:00 n1 corosync[60]:   [CMAN  ] CMAN 3.0.12.1 (built Jul  1 2015) started\n"
        "Nov 22 07:00:01 n1 kernel: dlm: abandoned lockspace clvmd\n"
        "Nov 22 07:00:01 n1 dlm_controld[62]: abandoned lockspace clvmd\n"
        "Nov 22 07:00:02 n1 pacemakerd[70]:   notice: main: Starting Pacemaker 1.1.12 (Build: 97629de):  cman\n"
    )
    for advice in advise(tmp_path, log)[:2]:
        assert advice.endswith("`service cman start`\n   `service clvmd start`\n   `service pacemaker start`")
