"""Identify nodes and their names, the lines that are one event, and the releases that each node ran."""
