"""The table of commands, one file for each group of tools."""
