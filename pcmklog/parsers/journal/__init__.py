"""Convert the journal's export, JSON and verbose output into log lines."""
