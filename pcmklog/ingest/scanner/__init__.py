"""Turn blocks of log lines into rows of events."""
