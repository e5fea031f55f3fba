"""The timeline of a bundle: what happened on its nodes, as typed entries that each cite a log line.

The timeline is built from `state/`, and knows nothing of findings, incidents or causes.  Start reading at `build.py`.

entry.py, kinds.toml   an entry, and the closed list of its kinds with their sentences
hosts.py, software.py, membership.py, fencing.py, services.py, administration.py
                       the entries of each subject
sudden_ends.py, daemons.py, joins.py, commands.py
                       the parts of these subjects that need more work
links.py, network.py, ring.py, dropouts.py, partitions.py, quorum.py, quorum_device.py
                       the parts of the membership, from the network upwards
service_support.py     the further lines that show the names and nodes in the entries about services
order.py               the order of entries whose timestamps do not decide it
selection.py           the entries of a time range or of some nodes, with repeats folded
wanted.py              the time range, nodes and filters that a user asks for
"""

from pcmklog.timeline.wanted import Wanted

__all__ = ["Wanted"]
