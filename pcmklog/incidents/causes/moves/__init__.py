"""The moves: each takes one question, and returns the link that is stated for it, or nothing.  None knows a service.

statements.py   What do the rule and the failed program say?
transitions.py  Why did Pacemaker plan that?  (With `followers.py` and `attributes.py`.)
commands.py     Which command was it?
takeover.py     Why did no other node take over?  (With `blockages.py`, `votes.py` and `replication.py`.)
fencing/        What do both sides of a fencing show, and why did it fail?
releases.py     Can the releases run together?
"""
