"""With less of the same bundle, the report may say less, but nothing that the whole bundle contradicts.

Cuts these bundles from each case, and compares their reports with that of the whole and with expect.json:

  only-NODE   the files of one node
  syslog      only the system logs, or else the journals as text
  detail      only pacemaker.log and corosync.log
  logs        all logs; no CIB, scheduler input, status or setting
  late        logs that begin 10 s before the fault
  early-NODE  one node's logs end then
  hole-NODE   one node's logs lack the 60 s from then

A line with `!` is a contradiction (exit status 1). One with `?` is a difference for a person to read, or a cause that
was lost although its lines remain.
"""

from tools.score.partial.command import add_arguments, run

__all__ = ["add_arguments", "run"]
