"""Whose line it is: nodes and their names, one event with its witnesses, and the releases that a node ran."""
