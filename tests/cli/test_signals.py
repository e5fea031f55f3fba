"""A signal ends a command with its own exit status, wherever it arrives."""

import signal

from tests.support.paths import SAMPLES


def test_sigterm_in_generated_code_is_not_reported_as_ctrl_c(run, tmp_path):
    """Each import of a dataclass or a named tuple runs such code."""
    (tmp_path / "own.py").write_text("import signal\nexec('signal.raise_signal(signal.SIGTERM)')\n")
    done = run("analyze", SAMPLES / "rules/ORD101/bad", "--rules", tmp_path, "--output", "-", fresh=True)
    assert (done.returncode, done.stderr) == (128 + signal.SIGTERM, "")
