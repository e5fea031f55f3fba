"""Rewrite a lab recording as RHEL or SLES would have logged it, and compare the answers for the two.

`logs.py` rewrites the log lines, `collectors.py` packs the files as sos or supportconfig does, and `answers.py`
compares two reports.  `systems.toml` and `systemd.toml` describe the systems.
"""
