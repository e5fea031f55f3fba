"""The post-mortem: what a person reads first, as one structure that every view renders (the key `postmortem`)."""
