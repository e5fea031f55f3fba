"""What is known about single findings: their evidence, caveats, effects, lessons and roles, and which are saved."""
