"""The report and the post-mortem as Markdown, for a ticket."""
