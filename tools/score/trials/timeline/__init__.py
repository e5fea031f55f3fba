"""Compares the printed timeline with the record of a trial, in both directions.

command.py      `python -m tools.score timeline`
comparison.py   the printed rows and the collected logs, next to the record
hosts.py        boots, shutdowns, power losses and fencing operations
commands.py     commands and Ansible tasks
outages.py      the outages that clients noticed
"""
