"""The steps that take back what a command or a boot did on a node.

changes.py   Chooses the steps for a change that is the proven cause.  Start here.
guard.py     A step has a command only where that does exactly what is wanted; else it says in words what to restore.
effects.py   The inverse of a move, a mask, a remount and the like.
edits.py     The inverse of an edit.
missing.py   The alternative of supplying a file or unit that a change refers to.
boots.py     How to repeat and save a change that a boot undid.
"""
