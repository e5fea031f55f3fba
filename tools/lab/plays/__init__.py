"""Plays: stories after which the copies of a database differ, to try whether following pcmklog's advice loses data.

pair.py builds the database from the parts of a trial, stories.py has what happens to it, and driver.py plays that.
records.py reads copies and backups, and judge.py tells whether every record is still there.
"""
