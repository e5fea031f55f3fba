"""Commands in a guest: files in a shared folder, which its guest-agent runs. No fault of the network cuts them off."""

import subprocess
import uuid
from collections.abc import Callable
from pathlib import Path

from tools.lab.machine import LabError, read_if_there
from tools.lab.node import COMMAND_TIMEOUT_S, wait_until

CUT_OFF = 255  # the status of a command whose node ended first


def get_mailbox(work: Path, node: str) -> Path:
    """Return the folder that a guest sees as /run/pdu/guests/NODE."""
    return work / "pdu" / "guests" / node


def run_command(mailbox: Path, command: str, is_on: Callable[[], bool]) -> subprocess.CompletedProcess[str]:
    """Run a shell command as root. A guest that is booting runs it when its agent is up."""
    draft = mailbox / uuid.uuid4().hex
    status = draft.with_suffix(".status")
    draft.write_text(command + "\n")
    draft.rename(draft.with_suffix(".new"))
    try:
        if not wait_until(lambda: read_if_there(status) or not is_on(), COMMAND_TIMEOUT_S):
            raise LabError(f"{mailbox.name}: `{command}` did not end within {COMMAND_TIMEOUT_S} s.")
        output = read_if_there(draft.with_suffix(".out"))
        return subprocess.CompletedProcess(command, int(read_if_there(status) or CUT_OFF), output)
    finally:
        for file in mailbox.glob(f"{draft.name}.*"):
            file.unlink(missing_ok=True)
