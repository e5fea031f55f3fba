"""Every version gate has a source and a message template, and a refusal at it is reported with its cause."""

import pytest

from pcmklog.analyze import analyze
from pcmklog.incidents.catalogue import load_catalogue
from pcmklog.state.releases.gates import load_gates
from pcmklog.words import ranges
from tests.support.documents import fold
from tests.support.paths import SAMPLES
from tests.support.reports import sample_report
from tools.golden import render_screen

CONTROLLER, CIB = "pacemaker-controld[5]:  error: ", "pacemaker-based[4]:  error: "
SCHEDULER, COROSYNC = "pacemaker-schedulerd[6]:  error: ", "corosync[7]:   "
STDERR = "pacemaker-execd[2]:  info: "
STARTED = "pacemakerd[3]:  notice: Starting Pacemaker "
DISCARDED = "pacemaker-based[4]:  error: Discarding update with feature set '3.20.0' greater than our own '3.16.1'"
TOO_NEW = "Can't process CIB with feature set '3.20.0' greater than our own '3.19.5'"
NOT_CONVERTED = (
    "Cannot upgrade configuration (claiming schema pacemaker-4.0) to at least pacemaker-3.0 because it does not "
    "validate with any schema from unknown to pacemaker-3.9"
)
INVALID_NAME = "Entity: line 1: element cib: Relax-NG validity error : Invalid attribute validate-with for element cib"
ENFORCES_ENCRYPTION = COROSYNC + "[MAIN  ] Corosync built-in features: enforce_encryption without_udpu systemd"
EXECUTOR_REFUSED = CONTROLLER + "Executor protocol version mismatch between client (1.1) and server (1.0)"


def fail_start(output, node="n1"):
    return [
        f"pacemaker-controld[5]:  notice: web_start_0@{node} output [ {output} ]",
        f"pacemaker-controld[5]:  notice: Result of start operation for web on {node}: error | call=9 rc=1",
    ]


# For each gate, the lines that n1 logs, and what the cause has to say.
REFUSALS = {
    "dc-feature-set": (CONTROLLER + "Local feature set (3.16.1) is incompatible with DC's (3.20.0)", "set 3.20.0"),
    "join-feature-set": (
        CONTROLLER
        + "Rejecting join-2 request from node n2 because feature set 3.0.14 is incompatible with ours (3.2.0)",
        "on n2 is too old for feature set 3.2.0",
    ),
    "controller-feature-set": (
        (
            "crmd[5]:  error: Shutting down because the current configuration is not supported by this version "
            "| build=1.1.15 supported=3.0.10 current=3.0.14"
        ),
        "too old for feature set 3.0.14",
    ),
    "pushed-feature-set": (
        [
            DISCARDED,
            (
                "pacemaker-based[4]:  warning: Completed cib_replace operation for section 'all': "
                "Protocol not supported (rc=-93, origin=n1/cibadmin/2, version=0.7.1)"
            ),
        ],
        "pushed CIB has feature set 3.20.0",
    ),
    "update-feature-set": (DISCARDED, "too old for feature set 3.20.0"),
    "scheduler-feature-set": (SCHEDULER + TOO_NEW, "supports only 3.19.5"),
    "tool-feature-set": (fail_start(TOO_NEW, "edge"), "on edge that supports only feature set 3.19.5"),
    "join-schema": (
        CONTROLLER + "Rejecting join-2 request from n2 (with first CIB generation) due to unknown schema version "
        "pacemaker-4.0",
        "on n1 is too old for schema pacemaker-4.0",
    ),
    "unknown-schema": (
        CIB + "Cannot validate CIB with validate-with set to an unknown schema such as 'pacemaker-4.0' "
        "(manually edit to use a known schema)",
        "too old for schema pacemaker-4.0",
    ),
    "converted-schema": (SCHEDULER + NOT_CONVERTED, "too old for schema pacemaker-4.0"),
    "stored-schema": ([STARTED + "2.1.5", CIB + "CIB does not validate with pacemaker-4.0"], "too old for schema"),
    "tool-schema": (fail_start(NOT_CONVERTED), "newest schema on n1 is pacemaker-3.9"),
    "tool-unknown-schema": (
        fail_start("Upgrade failed: Could not parse on-disk configuration", "edge"),
        "on edge that does not know the CIB's schema",
    ),
    "relayed-tool-schema": (fail_start(INVALID_NAME, "edge"), "on edge that is too old for the CIB's schema"),
    "resource-class": (
        SCHEDULER + "CIB upgrade: Dropping resource chk because nagios resources are no longer supported",
        "no longer supports nagios resources",
    ),
    "patch-format": (CIB + "Unknown patch format: 1", "patch in format 1"),
    "executor-protocol": (
        "pacemaker_remoted[5]:  error: Cluster API version must be greater than or equal to 1.1, not 1.0",
        "requires protocol version 1.1 or later, but the cluster node that connected to it uses 1.0",
    ),
    "executor-handshake": (
        "crmd[5]:  error: LRMD protocol mismatch client version 1.0, server version 1.1",
        "n1 uses version 1.0 of the executor protocol",
    ),
    "controller-request": (CONTROLLER + "Unexpected request (node-info) sent to the DC", "in Pacemaker 1.1.19"),
    "cib-request": (
        [STARTED + "2.1.5", CIB + "Operation cib_schemas is not valid"],
        "introduced in Pacemaker 2.1.8",
    ),
    "daemon-request": (
        "pacemaker-execd[5]:  error: Unknown IPC request 'lrmd_example' from client crmd",
        "does not know the request lrmd_example from client crmd",
    ),
    "peer-request": (
        "pacemaker-fenced[5]:  error: Unknown IPC request st_example from peer n2",
        "different Pacemaker version",
    ),
    "attribute-protocol": (
        (
            "pacemaker-attrd[5]:  warning: Ignoring sync point in request from crm_attribute because not all nodes "
            "support it"
        ),
        "older than 2.1.5",
    ),
    "ipc-header": (CIB + "Filtering incompatible v2 IPC message (only versions <= 1 supported)", "of version 2"),
    "cluster-layer": (
        "pacemakerd[3]:  crit: This installation does not support the 'cman' cluster infrastructure: terminating.",
        "does not support the cluster layer cman",
    ),
    "plugin-ver": (
        (
            "pacemakerd[3]:  error: read_config: We can only start Pacemaker from init if using version 1 of the "
            "Pacemaker plugin for Corosync.  Terminating."
        ),
        "ver: 0",
    ),
    "totem-or-knet-format": (
        COROSYNC + "[TOTEM ] Unsupported incoming packet (probably sent by unencrypted Kronosnet). Rejecting",
        "only a possible cause",
    ),
    "totem-header": (
        COROSYNC + "[TOTEM ] Message received from 192.0.2.2 has bad magic number (probably sent by Corosync 2.3+).. "
        "Ignoring",
        "in the format of Corosync 2.3+",
    ),
    "crypto-header": (
        COROSYNC + "[TOTEM ] Unsupported incoming packet (probably sent by Corosync 3.x). Rejecting",
        "in the format of Corosync 3.x",
    ),
    "crypto-type": (
        COROSYNC + "[TOTEM ] Incoming packet has different crypto type. Rejecting",
        "only a possible cause",
    ),
    "service-message": (COROSYNC + "[MAIN  ] discarded unknown message 7 for service 1 (max id 4)", "newer Corosync"),
    "totem-version-setting": (
        COROSYNC + "[MAIN  ] parse error in config: This totem parser can only parse version 2 configurations.",
        "does not set version: 2",
    ),
    "encryption-required": (
        COROSYNC + "[MAIN  ] corosync is compiled to require enabled encryption",
        "on n1 requires encryption",
    ),
    "knet-required": (COROSYNC + "[MAIN  ] Invalid transport type. Should be knet", "only the transport knet"),
    "key-required": (
        [ENFORCES_ENCRYPTION, COROSYNC + "[MAIN  ] Could not open /etc/corosync/authkey: No such file or directory"],
        "the key /etc/corosync/authkey did not exist",
    ),
    "encryption-default": (
        [ENFORCES_ENCRYPTION, COROSYNC + "[KNET  ] nsscrypto: Incorrect packet size."],
        "encryption was off on another node",
    ),
    "config-version": (
        COROSYNC + "[CMAP  ] Received config version (7) is different than my config version (6)! Exiting",
        "has config_version 6, but another node has 7",
    ),
    "knet-onwire": (
        COROSYNC + "[KNET  ] rx: Received packet version 2 from node 2, higher than currently maximum supported "
        "onwire version. Rejecting.",
        "on-wire version 2",
    ),
    "qdevice-heuristics": ("corosync-qdevice[8]: Heuristics are enabled but not supported by server", "corosync-qnetd"),
    "qdevice-message": (
        "corosync-qdevice[8]: Server sent unsupported msg type 18. Disconnecting from server",
        "message type 18",
    ),
    "cman-protocol": (
        COROSYNC + "[CMAN  ] Node 2 conflict, remote version id=5, local=6",
        "6, but another node uses 5",
    ),
    "cman-daemon-message": ("fenced[8]: reject message from 2 version 2.1.1 vs 1.1.1", "another node uses 2.1.1"),
    "cman-daemon-protocol": (
        "dlm_controld[8]: incompatible daemon protocol run 3.1.1 max 1.1.1",
        "supports protocol version 1.1.1, but another node uses 3.1.1",
    ),
    "cman-peer-config-version": (
        COROSYNC + "[CMAN  ] Node 2 conflict, remote config version id=5, local=6",
        "config_version 5 in cluster.conf, but n1 has 6",
    ),
    "cman-config-version": (
        COROSYNC + "[CMAN  ] Can't get updated config version 12, config file is version 11.",
        "config_version 12 in cluster.conf, but n1 has 11",
    ),
    "pmxcfs-protocol": ("pmxcfs[8]: [dcdb] crit: detected newer protocol - please update this node", "newer protocol"),
}
each_gate = pytest.mark.parametrize("gate", load_gates(), ids=lambda gate: gate.name)


def analyze_lines(directory, lines):
    lines = [lines] if isinstance(lines, str) else lines
    (directory / "n1").mkdir(exist_ok=True)
    text = "".join(f"2026-03-12T10:00:0{second}+00:00 n1 {line}\n" for second, line in enumerate(lines))
    (directory / "n1/messages").write_text(text)
    return analyze([directory], jobs=1, page=False)


def read_cause(report):
    incidents = report["postmortem"]["incidents"]
    return " ".join(entry["text"] for incident in incidents for entry in incident["cause"])


def test_each_gate_has_a_refusal_in_this_file():
    assert [gate.name for gate in load_gates()] == [*REFUSALS]


@each_gate
def test_a_gate_has_its_source_and_a_known_cause(gate):
    assert "/" in gate.repository
    assert gate.file.endswith((".c", ".xsl"))
    assert gate.function
    assert ranges(gate.versions)
    assert not gate.cause or load_catalogue()[gate.cause].text


@pytest.mark.slow
@each_gate
def test_a_refusal_is_recognised_and_named_as_the_cause(gate, tmp_path):
    lines, expected = REFUSALS[gate.name]
    report = analyze_lines(tmp_path, lines)
    own = [finding for finding in report["findings"] if finding["code"] in (gate.rules or ["RSC802"])]
    assert own
    if gate.is_tolerated:
        assert own[0]["severity"] == "warning"
        assert expected in own[0]["explanation"]
    else:
        assert expected in read_cause(report)
        assert "<" not in read_cause(report)


@pytest.mark.slow
@pytest.mark.parametrize(
    "lines",
    [
        [f"{STDERR}other_start_0[9] error output [ {NOT_CONVERTED} ]", *fail_start("no such file")],
        [f"{STDERR}web_stop_0[9] error output [ {NOT_CONVERTED} ]", *fail_start("no such file")],
        fail_start(INVALID_NAME),
        CIB + "CIB does not validate with pacemaker-4.0",
    ],
    ids=["another resource", "another operation", "invalid file on a cluster node", "unknown version"],
)
def test_a_line_that_proves_no_refusal_blames_no_version(lines, tmp_path):
    report = analyze_lines(tmp_path, lines)
    assert report["postmortem"]["incidents"]
    assert "too old" not in read_cause(report)


@pytest.mark.slow
def test_an_upgrade_in_the_startups_is_reported_with_the_refusal(tmp_path):
    (tmp_path / "n2").mkdir()
    refused = REFUSALS["dc-feature-set"][0]
    (tmp_path / "n2/messages").write_text(
        f"2026-03-12T10:00:00+00:00 n2 {STARTED}2.1.5\n2026-03-12T10:00:09+00:00 n2 {refused}\n"
    )
    lines = [STARTED + "2.1.5", "pacemakerd[3]:  notice: Shutdown complete", STARTED + "3.0.0"]
    assert "n1 was upgraded and has run Pacemaker 3.0.0 instead of 2.1.5" in read_cause(analyze_lines(tmp_path, lines))


@pytest.mark.slow
def test_a_rejected_crypto_type_and_the_invalid_digest_of_that_packet_are_one_incident(tmp_path):
    lines = [REFUSALS["crypto-type"][0], COROSYNC + "[TOTEM ] Received message has invalid digest... ignoring."]
    report = analyze_lines(tmp_path, lines)
    assert len(report["postmortem"]["incidents"]) == 1
    assert "Corosync versions" in read_cause(report)


@pytest.mark.slow
def test_a_message_that_lacks_the_node_s_own_version_still_gives_a_whole_sentence(tmp_path):
    line = COROSYNC + "[CMAP  ] Received config version (32) is different config version (31)!"
    assert "has a lower config_version, but another node has 32" in read_cause(analyze_lines(tmp_path, line))


@pytest.mark.slow
def test_an_upgrade_in_the_package_log_is_reported_with_the_refusal(tmp_path):
    (tmp_path / "n1").mkdir()
    (tmp_path / "n1/dpkg.log").write_text("2026-03-12 09:50:00 upgrade pacemaker:amd64 1.1.14-2 2.0.5-2\n")
    assert "from 1.1.14-2 to 2.0.5-2" in fold(render_screen(analyze_lines(tmp_path, EXECUTOR_REFUSED)))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("bundle", "said", "unsaid"),
    [
        (
            "lab/service_start/remote_lacks_schema/depot-logs.tar.xz",
            ["cibadmin --upgrade --force", "2.1.5 on edge1, 3.0.0 on hub1 and hub2"],
            "Fix the problem that the agent",
        ),
        ("daemons/remote-schema-repaired.tar.xz", ["has since been started on edge1"], "Upgrade Pacemaker on edge1"),
        (
            "lab/startup/newer_cib_restored/archive-logs.tar.xz",
            ["cp /var/backups/cib.xml", "3.0.0 or later, but arc2 runs Pacemaker 2.1.5"],
            "Upgrade Pacemaker on arc2",
        ),
    ],
)
def test_a_recorded_refusal_has_the_versions_the_action_and_the_matching_fix(bundle, said, unsaid):
    screen = fold(render_screen(sample_report(SAMPLES / bundle)))
    assert [text for text in said if text not in screen] == []
    assert unsaid not in screen
