"""Find and run Chromium."""

import shutil
import subprocess
from pathlib import Path


def chromium(tmp_path: Path, page: str, *options: str) -> tuple[str, str]:
    """Load a page in a browser and give the document as it stands after its scripts ran, and what was logged."""
    program = shutil.which("chromium")
    assert program, "these tests need chromium"
    file = tmp_path / "report.html"
    file.write_text(page, encoding="utf-8")
    command = [
        program,
        "--headless",
        "--no-sandbox",
        "--disable-gpu",
        "--disable-quic",
        "--no-first-run",
        "--disable-background-networking",
        "--disable-component-update",
        "--disable-sync",
        f"--user-data-dir={tmp_path / 'profile'}",
        "--window-size=1400,3000",
        "--virtual-time-budget=8000",
        "--enable-logging=stderr",
        "--v=0",
        *options,
        "--dump-dom",
        file.as_uri(),
    ]
    done = subprocess.run(command, capture_output=True, text=True, check=True, timeout=120)
    return done.stdout, "\n".join(line for line in done.stderr.splitlines() if "CONSOLE" in line)
