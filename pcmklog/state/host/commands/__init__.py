"""The commands that were run on the nodes, and what they did to which path, unit or setting."""
