"""What the typed commands of a firewall do to a packet.

rules.py      Packets, rules and their edits as values.
commands.py   Reads a command, with iptables.py, nft.py, firewalld.py or ufw.py.
blocking.py   Replays the edits, and finds the commands that shut a packet out.

The rules that a bundle lists are read by `network/running_firewall.py`.
"""
