"""The moves: each takes one question, and returns a link of the chain or nothing.  None knows a service.

takeover.py       Why did no other node take over?  (With `votes.py`, `start_states.py` and `replication.py`.)
owners/           Whose is the thing that the error names?
ordering/         Did something that was needed come up too late, or go down too early?
differences.py    What differs from the last good time, and from the peer?
commands.py       Which command was it?
changes/          What was changed between its last good start and its first failure?
effects.py        What did an earlier command leave behind, in what the failed resource or daemon needs?
installation.py   What does the node lack?
agents.py         Does the agent keep to the OCF standard?
reboots.py        What did the boot change?
jobs.py           What else ran each time?
consumers.py      What may use the limit up, or keep the mount busy?
named_edits.py    Was the file that an error names edited just before, also on a peer?
listings.py       Was a file of the resource modified since it last started?
progress.py       Was it slow, or stuck?
fencing/          What do both sides of a fencing show?  Why did it fail, or hit the wrong node?
network/          What cut a link or a connection, and why did no second link carry on?
monitors.py       Why did the cluster not react to a dead service?
policies.py       Which setting kept the cluster from recovering a failed service?
second_copies.py  Why did a second copy run?
releases.py       Can the releases run together?

Two more only read what is stated: `transitions.py` Pacemaker's own reasons, and `statements.py` those of a rule or
of the failed program.
"""
