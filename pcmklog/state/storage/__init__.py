"""What resources stand on, when each layer came and went on a node, and who else holds it.

changes.py    when a session, disk, map, volume group, DRBD device, lockspace or mount came and went (`layers.toml`)
listings.py   what the collectors listed
stacks.py     the layers below a resource, and the resources that the failure of a map did not reach
providers.py  the systemd unit that brought a layer, or took it away
gaps.py       a layer that came late, went early, or lost all its paths
logins.py     whether a boot waits for its iSCSI logins
absences.py   a layer that never came, and the record, unit or setting that kept it away
space.py      a file system that was full
holders.py    what else keeps a file system or a volume group busy
unmounts.py   the unmounts that had to wait for such a holder
"""
