"""Advice uses the cluster shell and the package manager that the bundle shows, or the shell that the user chose."""

import json
import os

import pytest

from pcmklog.analyze import analyze, examine
from pcmklog.model import PcmklogError
from pcmklog.query.cache.keys import compute_results_key
from pcmklog.rules.advice.environment import detect_environment
from pcmklog.words import IN_UTC
from tests.state.placement.cibs import cib, primitive
from tests.support.paths import SAMPLES

pytestmark = pytest.mark.slow
BUNDLE = SAMPLES / "hazards/old-scsi-cleanup.tar.xz"
LOG = "Nov 22 10:00:00 a corosync[7]:  [MAIN  ] Corosync Cluster Engine 3.1.7 starting up\n"
TYPED_CRM = (
    "Nov 22 10:00:05 a sudo[9]:      ops : TTY=pts/0 ; PWD=/ ; USER=root ; COMMAND=/usr/sbin/crm node standby a\n"
)
ENVIRONMENT = "PCMK_debug=no\n"


def detect_facts(folder, files, **options):
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)
    return detect_environment(examine([folder], select=["LOG"], **options).store).facts


@pytest.mark.parametrize(
    ("log", "chosen", "used"), [(LOG, None, None), (LOG, "pcs", "pcs"), (LOG + TYPED_CRM, "pcs", "crmsh")]
)
def test_the_chosen_shell_counts_only_if_the_bundle_shows_none(tmp_path, log, chosen, used):
    assert detect_facts(tmp_path, {"a/messages": log}, cluster_shell=chosen).get("shell") == used


def test_an_unknown_shell_is_refused(run):
    with pytest.raises(PcmklogError, match="bash"):
        examine([BUNDLE], cluster_shell="bash")
    assert run("check", BUNDLE, "--cluster-shell", "bash").returncode == 2


def test_each_shell_has_its_own_cached_results():
    assert len({compute_results_key({"cluster_shell": shell}, IN_UTC) for shell in (None, "pcs", "crmsh")}) == 3


def test_a_saved_database_does_not_keep_the_shell_of_an_earlier_run(tmp_path):
    def uses_pcs(path, **options):
        return "`pcs " in json.dumps(analyze([path], page=False, **options)["findings"])

    plain, with_pcs = tmp_path / "plain.duckdb", tmp_path / "pcs.duckdb"
    sample = SAMPLES / "rules/FEN605/bad"
    assert not uses_pcs(sample, database=plain)
    assert uses_pcs(plain, cluster_shell="pcs", database=with_pcs)
    assert not uses_pcs(with_pcs)


@pytest.mark.parametrize("words", [("analyze", BUNDLE, "-f", "text", "-o", "-"), ("explain", "failure-cleared")])
def test_the_setting_chooses_the_shell(run, tmp_path, words):
    settings = tmp_path / "config.toml"
    settings.write_text('cluster-shell = "crmsh"\n')
    assert "crm resource cleanup" in run(*words, env=os.environ | {"PCMKLOG_CONFIG": str(settings)}).stdout


def test_why_uses_the_shell_for_a_single_cib(run, tmp_path):
    path = tmp_path / "cib.xml"
    path.write_text(cib(primitive("db", "target-role=Stopped"), properties="dc-version=2.1.5"))
    assert "pcs resource enable db" in run("why", path, "db", "--cluster-shell", "pcs").stdout


@pytest.mark.parametrize(
    ("files", "packaging"),
    [
        ({}, None),
        ({"a/etc/default/pacemaker": ENVIRONMENT}, "deb"),
        ({"a/var/log/secure": TYPED_CRM}, "rpm"),
        ({"a/etc/default/pacemaker": ENVIRONMENT, "b/etc/sysconfig/pacemaker": ENVIRONMENT}, None),
        ({"a/cib.xml": cib(primitive("db"), properties="dc-version=2.1.5-9.el9-a3f44794f94")}, "rpm"),
        (
            {"a/messages": LOG + "Nov 22 10:00:01 a corosync[7]:  [KNET  ] loaded /usr/lib/x86_64-linux-gnu/x.so\n"},
            "deb",
        ),
    ],
)
def test_paths_and_versions_show_the_package_manager(tmp_path, files, packaging):
    assert detect_facts(tmp_path, {"a/messages": LOG} | files).get("packaging") == packaging
