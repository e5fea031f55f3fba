"""Follow the journal and the logs of a live cluster, and report each new incident once.

`sources` (`logfile`, `folders`, `pipes`) -> relevant lines (`recent`) -> incidents (`analysis`) -> those not yet
reported (`history`, `losses`) -> text, JSON or a command (`notify`).  `loop` repeats this when `schedule` says so.
"""
