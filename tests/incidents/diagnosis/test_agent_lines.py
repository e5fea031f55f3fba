"""The line of an agent is a wrong setting, something missing, a refusal, a symptom or noise; one file teaches more."""

import re

import pytest

from pcmklog.analyze import analyze
from pcmklog.model import PcmklogError
from pcmklog.parsers.software import facts
from pcmklog.pipeline import load_rules
from tests.incidents.first_faults import QUIET, configure, fail_and_restart, first, move, read, start, sudo
from tests.support.documents import read_summary
from tests.support.shop import analyze_shop, result, stop

SHOPD = """
agents = ["shopd"]
folders = ["/var/lib/shopd"]
logs = ["/var/log/shopd/main.log"]

[[reason]]
name = "index"
pattern = 'catalogue (?P<catalogue>\\w+) lost its index'
cause = "the catalogue <catalogue> has no index"
fix = "[changes] Rebuild the index of <catalogue> on <node>."
prevent = "Rebuild the index after each import."
sample = "catalogue spring lost its index"

[[reason]]
means = "setting"
pattern = 'need at least one till'
parameter = "tills"

[[reason]]
means = "setting"
pattern = 'weak phrase'
parameter = "passwd"

[[reason]]
means = "refusal"
pattern = 'ledger is behind its peer'
cause = "its ledger is older than that of the other node"
fix = "[changes] Copy the ledger from the other node first."

[[reason]]
means = "symptom"
pattern = 'no answer on /run/shopd/socket'

[[reason]]
means = "noise"
pattern = 'cannot colour the terminal'
"""


def say(text, level="ERROR", agent="shopd"):
    return f"{agent}(db)[901]: {level}: {text}"


@pytest.fixture
def tell(tmp_path):
    def analyze_lines(*lines, cib=None, taught=SHOPD, more=None):
        (rules := tmp_path / "site").mkdir()
        (rules / "shopd.toml").write_text(taught)
        files = {"n2/cib.xml": cib or configure(), **(more or {})}
        return analyze_shop(tmp_path / "bundle", *lines, *QUIET, more=files, rules=[rules])

    yield analyze_lines
    load_rules()


def title(report):
    return first(report)["title"]["text"]


def steps(report):
    return " ".join(" ".join(first(report)["actions"]).split())


# ---------------------------------------------------------------------- one file, no Python


@pytest.mark.slow
@pytest.mark.parametrize("line", [say("catalogue spring lost its index"), "shopd[77]: catalogue spring lost its index"])
def test_the_error_of_a_taught_service_is_the_cause_in_the_headline(tell, line):
    report = tell(*move(line))
    assert title(report) == "shop is down because the catalogue spring has no index."
    assert steps(report).startswith("Rebuild the index of spring on n2.")
    assert "`crm_resource --cleanup -r db`" in steps(report)
    assert "after each import" in report["postmortem"]["incidents"][0]["prevention"][0]


def test_the_removal_of_a_taught_folder_is_suspected(tell):
    taught = SHOPD.replace("/var/lib/shopd", "/srv/ledgers")
    report = tell(sudo(150, "n2", "rm -r /srv/ledgers"), *move(say("shopd failed to start")), taught=taught)
    statements = report["incidents"][0]["diagnosis"]["statements"]
    assert any(one["role"] == "candidate" and "/srv/ledgers was removed" in one["text"] for one in statements)
    assert "parameter folders" not in str(report)


@pytest.mark.slow
@pytest.mark.parametrize("engine", ["docker", "podman"])
def test_a_step_that_container_engines_share_names_the_right_one(tell, engine):
    line = say(f"Newly created {engine} container exited after start", agent=engine)
    assert f"{engine} ps -a" in steps(tell(*move(line), cib=configure().replace("shopd", engine)))


def test_a_wrong_setting_comes_with_its_value(tell):
    report = tell(*move(say("need at least one till")), cib=configure(tills="0"))
    assert "rejected the parameter tills" in title(report)
    assert 'tills is "0"' in read(report, "cause")
    assert "--set-parameter tills" in steps(report)


def test_the_value_of_a_secret_parameter_is_not_shown(tell):
    report = tell(*move(say("weak phrase")), cib=configure(passwd="abc"))  # noqa: S106
    assert "parameter passwd" in read(report, "cause")
    assert "abc" not in read(report, "cause")


def test_a_refusal_says_what_comes_before_the_cleanup(tell):
    report = tell(*move(say("ledger is behind its peer")))
    assert "its ledger is older" in title(report)
    assert steps(report).index("Copy the ledger") < steps(report).index("--cleanup")


def test_a_refusal_after_an_earlier_failure_only_made_it_worse(tell):
    report = tell(*fail_and_restart("", say("ledger is behind its peer")))
    assert "ledger is older" in read(report, "worse")
    assert "ledger" not in title(report) + read(report, "cause")


def test_a_symptom_is_no_cause_and_names_the_log_that_is_missing(tell):
    report = tell(*move(say("no answer on /run/shopd/socket")))
    assert (first(report)["grade"], read(report, "cause")) == ("failure", "")
    assert "/var/log/shopd/main.log" in steps(report)


def test_a_symptom_leads_on_to_the_log_of_the_service(tell):
    log = {"n2/var/log/shopd/main.log": "2026-11-02T10:03:26.500+00:00 catalogue autumn lost its index\n"}
    report = tell(*move(say("no answer on /run/shopd/socket")), more=log)
    assert "the catalogue autumn has no index" in title(report)
    assert "main.log" not in steps(report)


def test_a_symptom_that_passes_on_a_reason_has_that_cause(tell):
    report = tell(*move(say("no answer on /run/shopd/socket: bind: Address already in use")))
    assert "already in use" in title(report)


def test_noise_is_not_quoted_as_the_cause(tell):
    report = tell(*move(say("cannot colour the terminal /dev/tty1"), say("need at least one till")))
    assert "colour" not in read(report, "cause") + read(report, "suspects") + title(report)


def test_the_cause_of_a_user_sees_the_error_of_the_service_itself(tell):
    cause = """[cause.seat]
    pattern = 'seat (?P<seat>\\d+) was revoked'
    error = "revoked"
    text = "the licence server revoked seat <seat>"
    step = "[changes] Assign seat <seat> again."
    """
    report = tell(*move("shopd[77]: fatal: cannot start, seat 7 was revoked"), taught=cause)
    assert "revoked seat 7" in read(report, "cause")
    assert "Assign seat 7" in steps(report)


@pytest.mark.parametrize(
    ("text", "problem"),
    [
        ('agents = "shopd"', "`agents` must be a list"),
        ('agents = ["a"]\nports = { http = [] }', "must be numbers"),
        ('agents = ["a"]\nfolders = ["/srv/{"]', "absolute path"),
        ('agents = ["a"]\ntest = "test-nothing"', "not in the table of commands"),
        ('agents = ["a"]\nservice = "nothing"', "no file of a service nothing"),
        ('agents = ["a"]\n[[reason]]\npattern = "("\ncause = "x"', "not a regular expression"),
        ('agents = ["a"]\n[[reason]]\npattern = "x"', "needs `cause`"),
        ('agents = ["a"]\n[[reason]]\npattern = "x"\ncause = "<disk> is full"', "<disk> is no group"),
        ('agents = ["a"]\n[[reason]]\npattern = "x"\nmeans = "symptom"\ncause = "y"', "has no `cause`"),
        ('agents = ["a"]\n[[reason]]\npattern = "x"\ncause = "y"\nsample = "z"', "does not match"),
    ],
)
def test_a_wrong_file_is_refused_in_one_sentence(tmp_path, text, problem):
    (tmp_path / "a.toml").write_text(text)
    with pytest.raises(PcmklogError, match=problem):
        load_rules([tmp_path])
    assert facts.find_software("a") is facts.UNKNOWN


# ---------------------------------------------------------------------- any agent


@pytest.mark.slow
@pytest.mark.parametrize(
    ("text", "name"), [("Invalid OCF_RESKEY_lanes [many]", "lanes"), ("Required parameter depot is not set", "depot")]
)
def test_an_agent_without_a_file_is_read_by_its_forms(tell, text, name):
    report = tell(*move(say(text, agent="cart")), cib=configure("cart", lanes="many"))
    assert first(report)["grade"] == "cause"
    assert f"--set-parameter {name}" in steps(report)


def test_a_line_without_a_time_has_its_meaning_too(tmp_path):
    line = "pacemaker-controld[7]:  notice: cart_start_0@n1 output [ ocf-exit-reason:Invalid OCF_RESKEY_lanes [x] ]\n"
    (tmp_path / "paste.txt").write_text(line)
    assert "--set-parameter lanes" in steps(analyze([tmp_path / "paste.txt"]))


def test_only_the_lines_of_the_agent_that_failed_are_loaded(tmp_path, monkeypatch):
    load_rules()
    facts.list_software()
    facts.read_reasons.cache_clear()
    loaded, load = [], facts.packaged.table
    monkeypatch.setattr(
        facts.packaged, "table", lambda package, name: loaded.append((package, name)) or load(package, name)
    )
    analyze_shop(tmp_path, *move(say("MySQL server failed to start", agent="mysql")), *QUIET)
    assert [name for package, name in loaded if package == facts.PACKAGE] == ["mysql.toml"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("line", "cause"),
    [
        ("ln: failed to create symbolic link '/srv/etc/jobs': No such file or directory", "/srv/etc was not found"),
        ("/usr/lib/ocf/resource.d/site/shopd: 62: iptables: Permission denied", "access was denied"),
        ("Error: beginning transaction: file is not a database", "a file was reported as damaged"),
    ],
)
def test_the_headline_names_what_an_error_is_about(tell, line, cause):
    assert cause in title(tell(*move(say(line))))


def test_the_program_of_a_container_is_not_looked_for_on_the_host(tell):
    line = 'OCI runtime exec failed: exec: "/usr/bin/curl": stat /usr/bin/curl: no such file or directory'
    report = tell(*move(say(line, agent="docker")), cib=configure("docker").replace('"site"', '"heartbeat"'))
    assert "the container had no program /usr/bin/curl" in title(report)
    assert "Restore" not in steps(report)


def test_the_output_of_an_agent_is_read_line_by_line(tell):
    output = r"pacemaker-controld[65]:  notice: db_start_0@n2 output [ opening the shop\nneed at least one till\n ]"
    assert "rejected the parameter tills" in title(tell(*move(output), cib=configure(tills="0")))


USAGE = (
    "usage: shopd {start|stop|monitor}",
    "When the ledger is shared,",
    "the parameter depot must be specified in the",
    "first instance, or else the",
    "fail-over will fail.",
)


def print_lines(*lines):
    return [f"pacemaker-controld[65]:  notice: db_start_0@n2 output [ {text} ]" for text in lines]


@pytest.mark.slow
@pytest.mark.parametrize(
    "printed", [USAGE, [f"#011{text}" for text in USAGE], [r"\n".join(USAGE)]], ids=["plain", "indented", "joined"]
)
def test_a_usage_text_is_no_error(tell, printed):
    report = tell(*move(*print_lines(*printed)), cib=configure(depot="/srv/depot"))
    assert not [note for note in report["unread"] if note["path"].startswith("rule ")]
    assert first(report)["grade"] != "cause"
    assert "lacks a parameter" not in read_summary(report)
    assert not re.search('logged "[^"]*fail-over', read_summary(report))


@pytest.mark.slow
@pytest.mark.parametrize(
    "error", ["ocf-exit-reason:Required parameter lanes is not set", "shopctl: error: parameter lanes is required"]
)
def test_an_error_behind_a_usage_text_still_counts(tell, error):
    assert "lanes" in read(tell(*move(*print_lines(*USAGE, error))), "cause")


def test_a_start_whose_first_monitor_fails_is_no_good_run(tell):
    """The agent does not wait for its service, which gives up at once."""
    error = "shopd[77]: cannot open /etc/shopd/key.pem: No such file or directory"
    moved = *stop(200, "n1", "vip"), *stop(202, "n1", "db"), *start(205, "n2", rc=0)
    failed = (208.1, "n2", error), result(208.2, "n2", "monitor", "db", 7), *stop(209, "n2", "db")
    assert "/etc/shopd/key.pem" in read(tell(*moved, *failed), "cause")


def test_the_port_that_a_restart_finds_taken_is_not_why_the_monitor_failed(tell):
    """The monitor misses a process that runs on, and the stop misses it too."""
    taken = (101.4, "n1", "shopd[78]: cannot bind to port 8480: Address already in use")
    failed = result(100, "n1", "monitor", "db", 7), *stop(100.2, "n1", "db", 0.5)
    again = result(101.3, "n1", "start", "db"), taken, result(101.5, "n1", "monitor", "db", 7)
    assert "already in use" not in read(tell(*failed, *again), "cause")
