"""What the collectors saved of a node: its files, their times, and the output of commands."""
