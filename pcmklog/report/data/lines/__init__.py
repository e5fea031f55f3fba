"""The log lines that a report embeds."""
