"""What became of replicated data.

Of a database whose secondary takes over:

databases.py    the promotable resources with one primary
signs.py        the attributes and lines that show the state of each copy
lags.py         when a secondary ran, and did not follow its primary
takeovers.py    each loss of the primary, and whether data may have been lost with it
primaries.py    the copies that became primary without the cluster
copies.py       which copies may differ in the end, also of DRBD
stalls.py       when a primary could not write, or waited for a secondary
redundancy.py   when a primary had no secondary at all

Of DRBD:

config.py       the resources of drbd.conf: their devices, hosts and fencing
lines.py        the kernel's lines, each with its resource and its changes of state
gaps.py         when a node was not connected to its peer, and whether it was primary then
divergences.py  the promotions of a copy that lacked what the peer had written
"""
