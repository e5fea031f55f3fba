"""What is added to single findings: their evidence, caveats and aftermath, and which are saved or accepted."""
