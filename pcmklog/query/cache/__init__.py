"""The cache of analyses, by which the commands read a bundle only once.

folder.py    where the entries are, and when they are deleted
keys.py      what an entry depends on: the files, the options and the code
entry.py     one entry: its tables, its text, and the results that were computed from them
session.py   the entries that one command uses; start here

Whatever goes wrong with the cache, the bundle is read again and the answer is the same.
"""
