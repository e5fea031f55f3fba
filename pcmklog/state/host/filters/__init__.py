"""What the firewall of a node does to a packet, by the commands in its logs or by the rules that a bundle lists.

rules.py      Packets, rules and their edits as values.
commands.py   Reads a command, with iptables.py, nft.py, firewalld.py or ufw.py.
blocking.py   Replays the edits, and finds the commands that shut a packet out.
listings.py   Reads the listed rules, with the same modules.
passage.py    Follows a client's connection through the listed rules.
"""
