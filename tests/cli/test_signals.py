"""A signal ends a command with its own exit status, wherever it arrives."""

import signal

import pytest

from tests.support.paths import SAMPLES

INTERRUPT_CLASS = """
import signal
from pcmklog.rule import rule
class Field:
    def __set_name__(self, owner, name):
        signal.raise_signal(signal.SIGTERM)
@rule("OWN001", "own", "info")
def own(store):
    class Late:
        field = Field()
    return iter(())
"""
INTERRUPT_CLEANUP = """
import signal, sys
pending = [signal.SIGTERM]
def interrupt(event, arguments):
    if event == "os.rmdir" and "/.pcmklog-" in str(arguments[0]) and pending:
        signal.raise_signal(pending.pop())
sys.addaudithook(interrupt)
"""


@pytest.mark.slow
def test_sigterm_in_generated_code_is_not_reported_as_ctrl_c(run, tmp_path):
    """Each import of a dataclass or a named tuple runs such code."""
    (tmp_path / "own.py").write_text("import signal\nexec('signal.raise_signal(signal.SIGTERM)')\n")
    done = run("analyze", SAMPLES / "rules/ORD101/bad", "--rules", tmp_path, "--output", "-", fresh=True)
    assert (done.returncode, done.stderr) == (128 + signal.SIGTERM, "")


def test_a_signal_during_the_cleanup_leaves_no_temporary_folder(run, tmp_path):
    (tmp_path / "own.py").write_text(INTERRUPT_CLEANUP)
    (out := tmp_path / "out").mkdir()
    done = run("analyze", SAMPLES / "rules/ORD101/bad", "--rules", tmp_path, "-o", "-", "--database", out / "kept")
    assert (done.returncode, [path.name for path in out.iterdir()]) == (128 + signal.SIGTERM, ["kept"])


def test_a_signal_while_a_class_is_created_is_no_failure(run, tmp_path):
    (tmp_path / "own.py").write_text(INTERRUPT_CLASS)
    done = run("analyze", SAMPLES / "rules/ORD101/bad", "--rules", tmp_path, "-o", "-")
    assert (done.returncode, done.stderr) == (128 + signal.SIGTERM, "")
