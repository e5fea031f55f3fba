"""Parsers for what a host has and runs: the output of `ip`, `ss`, `netstat`, `ps`, `mount`, `lsblk` and the like.

Each takes the lines of a file, which may hold the output of other commands too, and yields values with their lines.
"""
