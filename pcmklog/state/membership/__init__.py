"""The ring as Corosync saw it: its members, their links and their votes."""
